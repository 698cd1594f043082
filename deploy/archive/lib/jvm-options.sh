# shellcheck shell=sh disable=SC2034 # the launchers read the variables
# The JVM options for ./highlander and for the archive's bin/highlander. Source it with the command's arguments.
# It sets the locale, $options, and $cache_name to the file name of the start-up cache.

# Java takes the encoding of paths, arguments and output from its locale. Programs get the caller's; see CallerLocale.
export HIGHLANDER_CALLER_LC_ALL="${HIGHLANDER_CALLER_LC_ALL-${LC_ALL:-}}"
export LC_ALL=C.UTF-8

# The maximum heap is an eighth of the machine's or container's memory: at least 320 MiB, and at most 3 GiB, above which
# compressed references are slower. HeapLimit keeps the heap smaller while that is enough.
heap() {
  kib=8388608
  [ -r /proc/meminfo ] && read -r _ kib _ </proc/meminfo
  for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    [ -r "$file" ] && read -r most <"$file" && [ "$most" != max ] && [ ${#most} -lt 16 ] && [ $((most / 1024)) -lt "$kib" ] && kib=$((most / 1024))
  done
  mib=$((kib / 8192))
  [ $mib -ge 320 ] || mib=320
  [ $mib -le 3072 ] || mib=3072
  [ "${1:-}" != up ] || fit_programs "$@"
}

# Raises the maximum heap to about twice what up keeps at its limit of host programs, but not above half the memory.
# The default is that of ProgramLimits.
fit_programs() {
  programs=1000 previous=
  for word; do
    [ "$previous" != --max-programs ] || word=$previous=$word
    previous=$word
    case ${word#*=} in '' | 0* | *[!0-9]* | ???????*) continue ;; esac # up itself refuses a bad number
    case $word in --max-programs=*) programs=${word#*=} ;; esac
  done
  wanted=$((128 + programs * 4 / 5))
  [ $wanted -le $((kib / 2048)) ] || wanted=$((kib / 2048))
  [ $mib -ge $wanted ] || mib=$wanted
}
[ -n "${HIGHLANDER_HEAP:-}" ] || heap "$@"

# A small young generation keeps pauses at a few milliseconds. Objects are promoted after two collections, because
# those of a request in flight may survive one.
# Two malloc arenas and periodic trimming return the JIT compilers' memory to the system.
# Less inlining and unrolling lets C2 finish sooner. Methods with a profile in the start-up cache need four times as
# many calls for C1, and eight times as many for C2; otherwise compilation dominates the start.
# The code cache triggers a full collection only when it is nearly full.
# An OutOfMemoryError ends the process, because a server that has lost some of its threads would only partly work.
# Jetty would otherwise start JMX just to find the CPU's cache line size. SpawnHelper needs java.lang to be open.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
cluster_gc="-XX:+UseParallelGC -XX:NewSize=48m -XX:MaxNewSize=48m -Xms88m
  -XX:InitialSurvivorRatio=8 -XX:MinSurvivorRatio=8 -XX:InitialTenuringThreshold=1 -XX:MaxTenuringThreshold=1"
common="-Xmx${HIGHLANDER_HEAP:-${mib}m}
  -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=800 -XX:LoopUnrollLimit=16
  -XX:Tier0InvokeNotifyFreqLog=9 -XX:Tier0BackedgeNotifyFreqLog=12 -XX:SweeperThreshold=80
  -XX:Tier2InvokeNotifyFreqLog=14 -XX:Tier2BackedgeNotifyFreqLog=17 -Dorg.eclipse.jetty.util.referencesPerCacheLine=16
  -XX:+ExitOnOutOfMemoryError -XX:+UseCompactObjectHeaders -Xss512k -XX:ReservedCodeCacheSize=128m -XX:TrimNativeHeapInterval=10000 -Xlog:disable -Xlog:all=error:stderr --enable-native-access=ALL-UNNAMED
  --add-opens=java.base/java.lang=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${HIGHLANDER_JAVA_OPTS:-}"

# Transparent huge pages, where Linux grants them on request, give 10% more writes in a VM, where TLB misses cost twice.
[ ! -r /sys/kernel/mm/transparent_hugepage/enabled ] || cluster_gc="-XX:+UseTransparentHugePages $cluster_gc"

cluster_options="$cluster_gc $common"

# One server's jobs come in short bursts. C2 and its profiling would cost more than they save. HeapLimit
# keeps the serial collector's heap in proportion to the live data. A run calls most of its methods only a few times, so
# the usual compile thresholds would leave them in the interpreter for hundreds of runs. With a smaller young generation,
# the objects of a burst of runs would be promoted while they are still in use.
server_options="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.04
  -Xms72m -Xmn40m -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=30 -XX:-ShrinkHeapInSteps $common
  -XX:Tier0InvokeNotifyFreqLog=7 -XX:Tier0BackedgeNotifyFreqLog=10"

# Whether the arguments of up name a config file and no larger cluster, and the user has chosen no collector.
is_server() {
  case "$* ${HIGHLANDER_JAVA_OPTS:-}" in
    *' --simulated-nodes'* | *' --nodes'* | *-XX:+Use*GC*) return 1 ;;
    *' --config'*) ;;
    *) return 1 ;;
  esac
}

# A lock is started often and then idle: C1 only, a young generation that its start does not fill, and no flight recorder events,
# whose registration is slow. Its start-up cache is mapped at the address that it was made for.
lock_options="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms48m -Xmn32m -Xmx${HIGHLANDER_HEAP:-256m} -Xss512k -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
  -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-AOTRecordTraining -XX:-AOTReplayTraining -XX:CompileThresholdScaling=4
  -Xlog:disable -Xlog:all=error:stderr --enable-native-access=ALL-UNNAMED
  --sun-misc-unsafe-memory-access=allow -Dio.lettuce.core.jfr=false -Dio.netty.jfr.enabled=false -Dpicocli.disable.closures=true"

# Whether a lock can do without a jar. The JVM indexes every jar of its class path at each start.
lock_omits() {
  case $1 in
    highlander-controlplane-* | highlander-cluster-app-* | docker-java-* | jna-* | jetty-* | commons-* | \
      prometheus-* | guava-* | protobuf-* | cel-* | common-* | compiler-* | runtime-* | v1alpha1-* | antlr4-* | re2j-* | threeten-* | \
      dnsjava-* | checker-qual-* | jib-* | google-http-* | httpclient* | httpcore* | opencensus-* | grpc-*) ;;
    *) return 1 ;;
  esac
}

# A client command starts like a lock, but ends before most compilations would pay, and the workloads that it lists may need the usual heap.
client_options="$lock_options -XX:CompileThresholdScaling=16 -Xmx${HIGHLANDER_HEAP:-${mib}m}"

# Whether a client command of the archive can do without a jar. It keeps the Kubernetes client, as KUBECONFIG may send it to a cluster.
client_omits() {
  case $1 in
    bc*-jdk* | ratis-* | lettuce-* | netty-* | reactor-* | postgresql-* | mariadb-* | docker-java-* | jna-* | dnsjava-* | guava-* | \
      protobuf-* | cel-* | common-* | compiler-* | runtime-* | v1alpha1-* | antlr4-* | checker-qual-* | jib-* | google-http-* | \
      httpclient* | httpcore* | opencensus-* | prometheus-metrics-exposition-formats-*) ;;
    *) return 1 ;;
  esac
}

# Whether the arguments only print help or call a console directly. A port-forward needs the Kubernetes client, which is in the large cache.
is_client() {
  case ${1:-} in
    '' | -h | --help | help | -V | --version | version | --train-client) return 0 ;;
    status | workloads | describe | runs | logs | events | pods | leader | history) ;;
    run | stop | suspend | resume | restart | switchover | pause | unpause | step-down) ;;
    *) return 1 ;;
  esac
  case "${0##*/} $*" in kubectl-highlander* | *' --kubeconfig'* | *' --context'* | *' --controller-namespace'* | *' --tenant'*) return 1 ;; esac
}

# The product's commands use the serial collector, whose heap HeapLimit keeps in proportion to the live data.
# A collector that the user has chosen stays.
case ${1:-} in
  up) if is_server "$@"; then options=$server_options; else options=$cluster_options; fi ;;
  apiserver | scheduler | controller-manager | node | store | envtest | bench) options=$cluster_options ;;
  # A demo starts up to seven short-lived JVMs at once, which inherit its options.
  demo) options="-XX:TieredStopAtLevel=1 $cluster_options" ;;
  lock) case ${HIGHLANDER_JAVA_OPTS:-} in
      *-XX:+Use*GC*) options=$common ;;
      *) options="$lock_options ${HIGHLANDER_JAVA_OPTS:-}" ;;
    esac ;;
  *) case ${HIGHLANDER_JAVA_OPTS:-} in
      *-XX:+UseParallelGC* | *-XX:+UseG1GC* | *-XX:+UseZGC* | *-XX:+UseShenandoahGC*) options=$common ;;
      *) options="-XX:+UseSerialGC -Xms24m $common" ;;
    esac ;;
esac

cache_name=highlander.aot
if [ "${1:-}" = lock ]; then
  cache_name=lock.aot
elif is_client "$@" && [ "$options" != "$common" ]; then # not with the user's collector
  cache_name=client.aot
  options="$client_options ${HIGHLANDER_JAVA_OPTS:-}"
fi
