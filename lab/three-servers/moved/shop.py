"""After a request for /break, this process fails every health check."""
broken = False

def web(request, respond):
    global broken
    broken |= request["PATH_INFO"] == "/break"
    respond("500 Broken" if broken else "200 OK", [])
    return []
