// What users of the JavaScript client do, done in a new $NAMESPACE of the cluster that $KUBECONFIG names. Reports in TAP.

import assert from 'node:assert/strict';
import net from 'node:net';
import { PassThrough } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import * as k8s from '@kubernetes/client-node';

const HERE = process.env.NAMESPACE;
const GROUP = `${HERE}.example.com`;
const config = new k8s.KubeConfig();
config.loadFromDefault();
const core = config.makeApiClient(k8s.CoreV1Api);
let number = 0;

/** Tries one thing; the others are tried all the same if it fails. */
async function check(name, action) {
  number++;
  try {
    await Promise.race([action(), pause(60_000).then(() => assert.fail('in vain for 60 s'))]);
    console.log(`ok ${number} - ${name}`);
  } catch (error) {
    console.log(`not ok ${number} - ${name}\n# ${(error.stack ?? String(error)).replaceAll('\n', '\n# ')}`);
  }
}

/** Waits for what the cluster does by itself. */
async function eventually(condition) {
  while (!(await condition())) {
    await pause(50);
  }
}

/** What arrives, until it holds a text. */
async function heard(stream, text) {
  let all = '';
  for await (const piece of stream) {
    all += piece;
    if (all.includes(text)) {
      break;
    }
  }
  return all;
}

const map = (name, data = {}) => ({ metadata: { name, labels: { app: 'map' } }, data });
const as = (strategy) => k8s.setHeaderOptions('Content-Type', strategy);

await core.createNamespace({ body: { metadata: { name: HERE } } });
await eventually(async () => (await core.listNamespacedServiceAccount({ namespace: HERE })).items.length > 0);

await check('an object is created, replaced, patched in three ways and deleted', async () => {
  const one = { name: 'one', namespace: HERE };
  const made = await core.createNamespacedConfigMap({ namespace: HERE, body: map('one', { a: '1' }) });
  made.data.b = '2';
  await core.replaceNamespacedConfigMap({ ...one, body: made });
  await assert.rejects(core.replaceNamespacedConfigMap({ ...one, body: made }), { code: 409 });
  await core.patchNamespacedConfigMap({ ...one, body: { data: { a: null } } }, as(k8s.PatchStrategy.MergePatch));
  await core.patchNamespacedConfigMap({ ...one, body: { data: { c: '3' } } }, as(k8s.PatchStrategy.StrategicMergePatch));
  const remove = [{ op: 'remove', path: '/data/b' }];
  const patched = await core.patchNamespacedConfigMap({ ...one, body: remove }, as(k8s.PatchStrategy.JsonPatch));
  assert.deepEqual(patched.data, { c: '3' });
  assert.equal((await core.deleteNamespacedConfigMap(one)).status, 'Success');
  await assert.rejects(core.readNamespacedConfigMap(one), { code: 404 });
});

await check('a long list comes in pages', async () => {
  for (let i = 0; i < 5; i++) {
    await core.createNamespacedConfigMap({ namespace: HERE, body: map(`page-${i}`) });
  }
  const names = [];
  let more;
  do {
    const page = await core.listNamespacedConfigMap({ namespace: HERE, labelSelector: 'app=map', limit: 2, _continue: more });
    names.push(...page.items.map((item) => item.metadata.name));
    more = page.metadata._continue;
  } while (more);
  assert.deepEqual(names, [0, 1, 2, 3, 4].map((i) => `page-${i}`));
});

await check('an informer follows what happens', async () => {
  const told = [];
  const list = () => core.listNamespacedConfigMap({ namespace: HERE, labelSelector: 'app=map' });
  const informer = k8s.makeInformer(config, `/api/v1/namespaces/${HERE}/configmaps`, list, 'app=map');
  informer.on('add', (item) => told.push(`add ${item.metadata.name}`));
  informer.on('update', (item) => told.push(`update ${item.metadata.name}`));
  informer.on('delete', (item) => told.push(`delete ${item.metadata.name}`));
  await informer.start();
  told.length = 0;
  const seen = { name: 'seen', namespace: HERE };
  await core.createNamespacedConfigMap({ namespace: HERE, body: map('seen', { a: '1' }) });
  await core.patchNamespacedConfigMap({ ...seen, body: { data: { a: '2' } } }, as(k8s.PatchStrategy.MergePatch));
  await core.deleteNamespacedConfigMap(seen);
  await eventually(() => told.length >= 3);
  assert.deepEqual(told, ['add seen', 'update seen', 'delete seen']);
  assert.equal(informer.list(HERE).length, 5);
  await informer.stop();
});

await check('any object is applied by its kind, and a conflict names the other owner', async () => {
  const objects = k8s.KubernetesObjectApi.makeApiClient(config);
  const apply = (owner, replicas, force) => objects.patch(
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web', namespace: HERE }, spec: {
      replicas, selector: { matchLabels: { app: 'web' } }, template: { metadata: { labels: { app: 'web' } }, spec: {
        terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'none', command: ['sleep', '1000'] }] } } } },
    undefined, undefined, owner, force, k8s.PatchStrategy.ServerSideApply);
  await apply('one', 1);
  await assert.rejects(apply('two', 2), (error) => {
    assert.deepEqual(JSON.parse(error.body).details.causes,
      [{ reason: 'FieldManagerConflict', message: 'conflict with "one"', field: '.spec.replicas' }]);
    return true;
  });
  assert.equal((await apply('two', 2, true)).spec.replicas, 2);
  const apps = config.makeApiClient(k8s.AppsV1Api);
  await eventually(async () => (await apps.readNamespacedDeployment({ name: 'web', namespace: HERE })).status.readyReplicas === 2);
  await apps.deleteNamespacedDeployment({ name: 'web', namespace: HERE });
});

await check("a pod's log is followed, a command runs in it, and a port of it is reached", async () => {
  const script = 'echo one; echo two; while true; do sleep 1; done';
  const container = { name: 'main', image: 'none', command: ['sh', '-c', script] };
  await core.createNamespacedPod({ namespace: HERE, body: { metadata: { name: 'talker' }, spec: {
    terminationGracePeriodSeconds: 1, containers: [container] } } });
  await eventually(async () => (await core.readNamespacedPod({ name: 'talker', namespace: HERE })).status.phase === 'Running');

  const log = new PassThrough();
  // The request stays open until the script exits. Aborting it raises an error on a stream that the client neither handles nor exposes.
  await new k8s.Log(config).log(HERE, 'talker', 'main', log, { follow: true });
  assert.equal(await heard(log, 'two\n'), 'one\ntwo\n');

  const [input, output, error] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const ended = new Promise((resolve, reject) => {
    new k8s.Exec(config).exec(HERE, 'talker', 'main', ['sh'], output, error, input, false, resolve).catch(reject);
  });
  input.write('echo inside; echo aside >&2; exit 3\n');
  const status = await ended;
  assert.equal(output.read().toString(), 'inside\n');
  assert.equal(error.read().toString(), 'aside\n');
  assert.deepEqual(status.details.causes, [{ reason: 'ExitCode', message: '3' }]);

  const server = net.createServer((visitor) => visitor.on('data', (data) => visitor.end(`heard ${data}`)));
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const [there, back] = [new PassThrough(), new PassThrough()];
  const forward = await new k8s.PortForward(config).portForward(HERE, 'talker', [server.address().port], back, null, there);
  there.write('words');
  assert.equal(await heard(back, 'words'), 'heard words');
  forward.close();
  server.close();
});

await check("a kind of one's own is defined and used", async () => {
  const schema = { type: 'object', properties: { spec: { type: 'object', properties: {
    minutes: { type: 'integer' }, director: { type: 'string', _default: 'nobody' } } } } };
  await config.makeApiClient(k8s.ApiextensionsV1Api).createCustomResourceDefinition({ body: {
    metadata: { name: `films.${GROUP}` },
    spec: { group: GROUP, scope: 'Namespaced', names: { kind: 'Film', plural: 'films' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }] } } });
  const films = config.makeApiClient(k8s.CustomObjectsApi);
  const where = { group: GROUP, version: 'v1', namespace: HERE, plural: 'films' };
  const film = { apiVersion: `${GROUP}/v1`, kind: 'Film', metadata: { name: 'short' }, spec: { minutes: 9 } };
  await eventually(() => films.createNamespacedCustomObject({ ...where, body: film }).catch((error) => {
    assert.equal(error.code, 404);
  }));
  await films.patchNamespacedCustomObject({ ...where, name: 'short', body: { spec: { minutes: 10 } } }, as(k8s.PatchStrategy.MergePatch));
  const found = await films.listNamespacedCustomObject(where);
  assert.deepEqual(found.items[0].spec, { minutes: 10, director: 'nobody' });
});

console.log(`1..${number}`);
process.exit(0);
