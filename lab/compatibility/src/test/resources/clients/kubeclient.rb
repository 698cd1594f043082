# What users of the Ruby client do, done in a new $NAMESPACE of the cluster that $KUBECONFIG names. Reports in TAP.

require 'kubeclient'
require 'timeout'

HERE = ENV.fetch('NAMESPACE')
GROUP = "#{HERE}.example.com".freeze
CONTEXT = Kubeclient::Config.read(ENV.fetch('KUBECONFIG')).context

def client(path = '/api', version = 'v1')
  Kubeclient::Client.new(CONTEXT.api_endpoint + path, version, ssl_options: CONTEXT.ssl_options)
end

CORE = client
$number = 0

# Tries one thing; the others are tried all the same if it fails.
def check(name)
  $number += 1
  Timeout.timeout(60) { yield }
  puts "ok #{$number} - #{name}"
rescue StandardError => e
  puts "not ok #{$number} - #{name}", "# #{e.full_message(highlight: false).strip.gsub("\n", "\n# ")}"
ensure
  $stdout.flush
end

def expect(value, expected)
  raise "expected #{expected.inspect}, found #{value.inspect}" unless expected === value
end

# Waits for what the cluster does by itself.
def eventually
  Timeout.timeout(30) { sleep 0.05 until yield }
end

# The error that the cluster refuses something with.
def refused
  yield
rescue Kubeclient::HttpError => e
  e
else
  raise 'was not refused'
end

def map(name, data = {})
  Kubeclient::Resource.new(metadata: { name: name, namespace: HERE, labels: { app: 'map' } }, data: data)
end

CORE.create_namespace(Kubeclient::Resource.new(metadata: { name: HERE }))
eventually { CORE.get_service_accounts(namespace: HERE).any? }

check 'every kind of a group is found by discovery' do
  expect CORE.api_valid?, true
  expect client('/apis/apps').respond_to?(:get_stateful_sets), true
  expect CORE.all_entities(namespace: HERE).keys.include?('config_map'), true
end

check 'an object is created, updated, patched in three ways, applied and deleted' do
  made = CORE.create_config_map(map('one', a: '1'))
  made.data.b = '2'
  CORE.update_config_map(made)
  expect refused { CORE.update_config_map(made) }.error_code, 409
  CORE.patch_config_map('one', { data: { a: nil } }, HERE)
  CORE.merge_patch_config_map('one', { data: { c: '3' } }, HERE)
  patched = CORE.json_patch_config_map('one', [{ op: 'remove', path: '/data/b' }], HERE)
  expect patched.data.to_h, { c: '3' }
  applied = map('one', d: '4').to_h.merge(apiVersion: 'v1', kind: 'ConfigMap')
  expect CORE.apply_config_map(applied, field_manager: 'ruby').data.to_h, { c: '3', d: '4' }
  expect CORE.delete_config_map('one', HERE).status, 'Success'
  expect refused { CORE.get_config_map('one', HERE) }, Kubeclient::ResourceNotFoundError
end

check 'a long list comes in pages' do
  5.times { |number| CORE.create_config_map(map("page-#{number}")) }
  names = []
  page = nil
  loop do
    page = CORE.get_config_maps(namespace: HERE, label_selector: 'app=map', limit: 2, continue: page&.continue)
    names += page.map { |item| item.metadata.name }
    break if page.last?
  end
  expect names, (0..4).map { |number| "page-#{number}" }
end

check 'a watch tells what happens' do
  since = CORE.get_config_maps(namespace: HERE).resourceVersion
  CORE.create_config_map(map('seen', a: '1'))
  CORE.merge_patch_config_map('seen', { data: { a: '2' } }, HERE)
  CORE.delete_config_map('seen', HERE)
  told = []
  CORE.watch_config_maps(namespace: HERE, resource_version: since) do |notice|
    told << [notice.type, notice.object.data.a]
    break if told.size == 3
  end
  expect told, [%w[ADDED 1], %w[MODIFIED 2], %w[DELETED 2]]
end

check 'a pod runs, and its log is read and followed' do
  CORE.create_pod(Kubeclient::Resource.new(
    metadata: { name: 'talker', namespace: HERE },
    spec: { terminationGracePeriodSeconds: 1, containers: [
      { name: 'main', image: 'none', command: ['sh', '-c', 'echo one; echo two; while true; do sleep 1; done'] }
    ] }
  ))
  eventually { CORE.get_pod('talker', HERE).status.phase == 'Running' }
  eventually { CORE.get_pod_log('talker', HERE, tail_lines: 1).to_s == "two\n" }
  CORE.watch_pod_log('talker', HERE) do |line|
    expect line, 'one'
    break
  end
  CORE.delete_pod('talker', HERE, delete_options: { gracePeriodSeconds: 0 })
  expect refused { CORE.get_pod('talker', HERE) }.error_code, 404
end

check 'a kind of one\'s own is defined, found and used' do
  client('/apis/apiextensions.k8s.io').create_custom_resource_definition(Kubeclient::Resource.new(
    metadata: { name: "songs.#{GROUP}" },
    spec: { group: GROUP, scope: 'Namespaced', names: { kind: 'Song', plural: 'songs' }, versions: [
      { name: 'v1', served: true, storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } } }
    ] }
  ))
  own = nil
  eventually do
    own = client("/apis/#{GROUP}")
    own.discover
    own.respond_to?(:get_songs)
  rescue Kubeclient::ResourceNotFoundError
    false
  end
  own.create_song(Kubeclient::Resource.new(metadata: { name: 'short', namespace: HERE }, spec: { seconds: 90 }))
  own.merge_patch_song('short', { spec: { seconds: 91 } }, HERE)
  expect own.get_songs(namespace: HERE).first.spec.seconds, 91
  expect own.delete_song('short', HERE).status, 'Success'
end

puts "1..#{$number}"
