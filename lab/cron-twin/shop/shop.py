"""Requests and tasks that are in flight during an event: each waits for the event to begin, and then works for 15 s."""
import os, time
import celery, redis

app = celery.Celery(broker="redis://127.0.0.1")

def note(name):
    with open(f"/srv/effects/{name}", "a") as file:
        print(os.getpid(), file=file)

def work(event):
    note(f"{event}.begun")
    while not os.path.exists(f"/srv/effects/{event}.go"):
        time.sleep(0.1)
    time.sleep(15)

@app.task
def task(event, queue):
    work(event)
    redis.Redis("127.0.0.1").incr("results")
    note(f"{event}.{queue}")

def web(request, respond):
    _, action, event = request["PATH_INFO"].split("/")
    if action == "slow":
        work(event)
    elif action != "quick":
        task.apply_async((event, action), queue=action)
    respond("200 OK", [])
    return [b"%d\n" % os.getpid()]
