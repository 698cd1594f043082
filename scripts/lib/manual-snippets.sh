# shellcheck shell=bash
# Sourced by scripts/examples: an election, a Spring application and a sharded operator, pasted together from the manual.
# Every repository, BOM, dependency, setting and call of Highlander comes from a snippet. This file adds what the reader already has:
# an empty pom, the class around a method, a table and a reconciler.
# shellcheck disable=SC2154 # scripts/examples sets the variables

snippet() { # PAGE LANGUAGE TEXT: the page's first code block that contains the text
  awk -v fence='```'"$2" -v text="$3" '
    inside && $0 == "```" { inside = 0; if (index(block, text)) { printf "%s", block; found = 1; exit } }
    inside { block = block $0 "\n" }
    $0 == fence { inside = 1; block = "" }
    END { exit !found }' "$home/docs/$1" || fail "docs/$1 has no $2 block with '$3'"
}

write_project() { # NAME DEPENDENCIES [BOM [PARENT]]; sets $sources
  sources=$work/examples/manual-$1/src/main
  mkdir -p "$sources"/{java,resources}
  sed -i "s|</modules>|<module>manual-$1</module>&|" "$work/examples/pom.xml"
  cat >"$work/examples/manual-$1/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  ${4:-}
  <groupId>com.example</groupId><artifactId>manual-$1</artifactId><version>1</version>
  <properties>
    <highlander.version>$("$home/scripts/version")</highlander.version>
    <maven.compiler.release>25</maven.compiler.release>
  </properties>
  <repositories>$(snippet libraries/libraries.md xml '<repository>')</repositories>
  <dependencyManagement><dependencies>$(snippet libraries/libraries.md xml highlander-bom)${3:-}</dependencies></dependencyManagement>
  <dependencies>$2</dependencies>
  <build><plugins>
    <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
    <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
    <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
    <plugin>
      <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
      <executions><execution><goals><goal>build-classpath</goal></goals></execution></executions>
      <configuration><includeScope>runtime</includeScope><outputFile>target/classpath</outputFile></configuration>
    </plugin>
  </plugins></build>
</project>
POM
}

write_manual_projects() {
  local sources
  write_project election "$(snippet libraries/libraries.md xml highlander-ownership-redis)"
  snippet libraries/libraries.md java 'class Leader' >"$sources/java/Leader.java"

  write_project spring "$(snippet libraries/spring-boot.md xml highlander-spring-boot-starter)" '' \
    "$(sed -n '/<parent>/,/<\/parent>/p' "$home/examples/spring-boot/pom.xml")"
  snippet libraries/spring-boot.md properties spring.application.name >"$sources/resources/application.properties"
  cat >"$sources/java/Shop.java" <<JAVA
package shop;
$(grep -h ^import "$home"/examples/spring-boot/src/main/java/com/example/shop/{Reports,ShopApplication}.java)
@SpringBootApplication @EnableScheduling
public class Shop {
    public static void main(String[] arguments) { SpringApplication.run(Shop.class, arguments); }
}
@Component
class Reports {
    private final JdbcTemplate jdbc;
    Reports(JdbcTemplate jdbc) { this.jdbc = jdbc; }
    $(snippet libraries/spring-boot.md java '@RunOnce("report")')
}
JAVA

  write_project operator "$(snippet shards/operators.md xml highlander-operator)" "$(snippet shards/operators.md xml kubernetes-client-bom)"
  cat >"$sources/java/Greetings.java" <<JAVA
$(grep ^import "$home/examples/sharded-operator/GreetingOperator.java")
public class Greetings {
    public static void main(String[] arguments) {
        $(snippet shards/operators.md java 'new ShardedOperator')
    }
    @ControllerConfiguration
    static class GreetingReconciler implements Reconciler<ConfigMap> {
        public UpdateControl<ConfigMap> reconcile(ConfigMap object, Context<ConfigMap> context) {
            System.out.println("reconciled " + object.getMetadata().getName());
            return UpdateControl.noUpdate();
        }
    }
}
JAVA
}

start_logged() { "${@:2}" >"$work/$1.log" 2>&1 & started+=($!); } # NAME COMMAND...

start_project() { # NAME CLASS ARGUMENT...
  local target=$work/examples/manual-$1/target
  say "starting the manual's $1 project"
  start_logged "$1" "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$target/classes:$(<"$target/classpath")" "${@:2}"
}

# Kills the project, which as a lone operator would wait for a successor, and then stops its server.
stop_project() {
  kill -KILL "${started[1]}"
  kill "${started[0]}"
  wait "${started[@]}" || true
  started=()
} 2>/dev/null

free_port() { # below the kernel's range for outgoing connections
  local port=$((10000 + RANDOM % 10000))
  while (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do port=$((port + 1)); done
  echo $port
}

run_election() {
  local port
  port=$(free_port)
  start_logged redis redis-server --bind 127.0.0.1 --port "$port" --dir "$work" --save ''
  start_project election Leader "redis://127.0.0.1:$port"
  eventually "a leader" grep -q 'leading with epoch' "$work/election.log"
  stop_project
}

run_spring() {
  local bin port as_owner=() sql
  bin=$(compgen -G '/usr/lib/postgresql/*/bin' | tail -n 1) || bin=$(pg_config --bindir) || fail "PostgreSQL is needed for the Spring project"
  port=$(free_port)
  mkdir "$work/postgres"
  if [ "$(id -u)" = 0 ]; then # which PostgreSQL refuses
    chmod o+x "$work"
    chown nobody "$work/postgres"
    as_owner=(env -C / setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
  fi
  "${as_owner[@]}" "$bin/initdb" --no-sync --no-locale --encoding UTF8 --auth trust --username shop "$work/postgres" >/dev/null
  start_logged postgres "${as_owner[@]}" "$bin/postgres" -D "$work/postgres" -h 127.0.0.1 -p "$port" -k ''
  sql=("$bin/psql" -X -v ON_ERROR_STOP=1 "postgres://shop@127.0.0.1:$port/postgres")
  eventually PostgreSQL "${sql[@]}" -f "$home/examples/spring-boot/src/main/resources/schema.sql"
  start_project spring shop.Shop "--spring.datasource.url=jdbc:postgresql://127.0.0.1:$port/postgres?user=shop"
  eventually "a scheduled run" "${sql[@]}" -c 'do $$ begin assert exists (select from reports); end $$'
  stop_project
}

run_sharded_operator() {
  local -x KUBECONFIG=$work/manual-cluster/kubeconfig
  # Not through ./highlander, which might rebuild the jars or train its start-up cache.
  start_logged cluster "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$home/cluster/app/target/highlander/lib/*" \
    dev.highlander.app.Main up --data-dir "$work/manual-cluster" --runtime simulated --port 0 --api-port 0
  eventually "a kubeconfig" test -s "$KUBECONFIG"
  eventually "the cluster" kubectl get shardconfigs,shardinstances
  kubectl create configmap first >/dev/null
  start_project operator Greetings
  eventually "a reconciliation" grep -q 'reconciled first' "$work/operator.log"
  stop_project
}

run_manual_projects() {
  run_election
  run_spring
  run_sharded_operator
}
