package dev.highlander.app;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.highlander.app.cli.HeapLimit;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.lab.LabCommands;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.pki.SigningRequest;
import dev.highlander.server.up.ClusterCommands;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.controller.WorkloadOrders;
import dev.highlander.workloads.guard.failover.Switchover;
import java.lang.management.MemoryMXBean;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The directions in which parts may know each other; {@code docs/internals/architecture.md} draws them. */
class ArchitectureTest {
    private static final String ROOT = "dev.highlander.";

    @SuppressWarnings("NullAway.Init") // filled before every test
    private static JavaClasses classes;

    @BeforeAll
    static void read() {
        classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("dev.highlander");
    }

    @Test
    void librariesAndProductShipWithoutClusterAndLab() throws Exception {
        assertThat(ModuleGraph.read().shipped()).contains("cluster/app -> product/app", "lab/app -> cluster/app")
                .noneMatch(edge -> edge.matches("(libraries|product)/.* -> (cluster|lab|deploy).*"))
                .noneMatch(edge -> edge.matches("libraries/.* -> product/.*"));
    }

    @Test
    void onlyTheLabUsesTheLabEvenInTests() throws Exception {
        assertThat(ModuleGraph.read().all()).contains("product/app -> cluster/testkit")
                .noneMatch(edge -> edge.matches("(libraries|product|cluster)/.* -> lab/.*"));
    }

    /** A full collection stops every thread, also the one that renews a lease. The limit only brings forward one that is due. */
    @Test
    void onlyTheHeapLimitsAskForAGarbageCollection() {
        noClasses().that().doNotBelongToAnyOf(HeapLimit.class).and()
                .doNotHaveFullyQualifiedName(ROOT + "guard.agent.HeapTrimmer").and()
                .resideOutsideOfPackage(ROOT + "bench..")
                .should().callMethod(System.class, "gc").orShould().callMethod(Runtime.class, "gc")
                .orShould().callMethod(MemoryMXBean.class, "gc").check(classes);
        noClasses().that().doNotBelongToAnyOf(ClusterCommands.class, LabCommands.class)
                .should().callMethod(HeapLimit.class, "watchCluster").check(classes);
    }

    /** The pom of product/app says which models its image leaves out. */
    @Test
    void theProductNamesNothingThatItsImageLacks() {
        String[] absent = Stream.of("discovery", "events", "flowcontrol", "gatewayapi", "networking", "resource",
                "scheduling", "storage", "storagemigration")
                .map(group -> "io.fabric8.kubernetes.api.model." + group + "..")
                .toArray(String[]::new);
        noClasses().that().resideOutsideOfPackages(ROOT + "controlplane..", ROOT + "bench..", ROOT + "testkit..",
                ROOT + "server.up..", ROOT + "server.node..", ROOT + "server.envtest..", ROOT + "lab..")
                .should().dependOnClassesThat().resideInAnyPackage(absent).check(classes);
        noClasses().that().resideOutsideOfPackage(ROOT + "bench..").and().doNotBelongToAnyOf(SigningRequest.class)
                .should().dependOnClassesThat().resideInAPackage("org.bouncycastle..").check(classes);
    }

    @Test
    void privateKeysAreParsedInOnePlace() {
        noClasses().that().resideOutsideOfPackage(ROOT + "tls..")
                .should().dependOnClassesThat().belongToAnyOf(PKCS8EncodedKeySpec.class).check(classes);
    }

    @Test
    void thePartsKnowEachOtherInTheAllowedDirectionsOnly() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("app").definedBy(ROOT + "app..", ROOT + "server..", ROOT + "lab..")
                .layer("bench").definedBy(ROOT + "bench..")
                .layer("console").definedBy(ROOT + "console..")
                .layer("workloads").definedBy(ROOT + "workloads..")
                .layer("guard").definedBy(ROOT + "guard..")
                .layer("sharding").definedBy(ROOT + "sharding..")
                .layer("operator").definedBy(ROOT + "operator..")
                .layer("controlplane").definedBy(ROOT + "controlplane..", ROOT + "pki..")
                .layer("simulator").definedBy(ROOT + "ownership.simulator..")
                .layer("stores").definedBy(ROOT + "ownership.redis..", ROOT + "ownership.postgres..",
                        ROOT + "ownership.kubernetes..", ROOT + "ownership.raft..")
                .layer("reconcile").definedBy(ROOT + "reconcile..", ROOT + "host..")
                .layer("resources").definedBy(ROOT + "resources..")
                .layer("testkit").definedBy(ROOT + "testkit..")
                .layer("ownership").definedBy(ROOT + "ownership", ROOT + "ownership.time..", ROOT + "ownership.fence..",
                        ROOT + "ownership.session..")
                .whereLayer("app").mayNotBeAccessedByAnyLayer()
                .whereLayer("bench").mayOnlyBeAccessedByLayers("app")
                .whereLayer("console").mayOnlyBeAccessedByLayers("app")
                .whereLayer("workloads").mayOnlyBeAccessedByLayers("app", "bench")
                .whereLayer("guard").mayOnlyBeAccessedByLayers("app", "bench", "workloads")
                .whereLayer("operator").mayNotBeAccessedByAnyLayer()
                .whereLayer("sharding").mayOnlyBeAccessedByLayers("app", "bench", "operator")
                // The fault suite breaks networks with the same proxy as the tests.
                .whereLayer("testkit").mayOnlyBeAccessedByLayers("bench")
                .whereLayer("controlplane").mayOnlyBeAccessedByLayers("app", "bench", "testkit")
                .whereLayer("simulator").mayOnlyBeAccessedByLayers("app", "bench")
                // The simulator runs the state machine and the rules that a Raft group runs.
                .whereLayer("stores").mayOnlyBeAccessedByLayers("app", "bench", "simulator")
                .whereLayer("reconcile")
                .mayOnlyBeAccessedByLayers("app", "bench", "workloads", "sharding", "controlplane", "operator")
                .whereLayer("resources")
                .mayOnlyBeAccessedByLayers("app", "bench", "workloads", "sharding", "operator")
                .whereLayer("ownership")
                .mayOnlyBeAccessedByLayers("app", "bench", "workloads", "sharding", "controlplane", "simulator",
                        "stores", "reconcile", "testkit", "operator", "guard")
                .check(classes);
    }

    @Test
    void storeOwnershipAndCronDependOnNoHigherLayer() {
        noClasses().that().resideInAPackage(ROOT + "controlplane.store..")
                .should().dependOnClassesThat()
                .resideInAnyPackage(ROOT + "app..", ROOT + "server..", ROOT + "lab..", ROOT + "reconcile..",
                        ROOT + "host..", ROOT + "pki..",
                        ROOT + "ownership..", ROOT + "controlplane.apiserver..", ROOT + "resources..", "io.fabric8..",
                        "com.fasterxml..")
                .check(classes);
        noClasses().that().resideInAnyPackage(ROOT + "ownership", ROOT + "ownership.time..", ROOT + "ownership.fence..",
                ROOT + "ownership.session..")
                .should().dependOnClassesThat()
                .resideInAnyPackage(ROOT + "reconcile..", ROOT + "host..", ROOT + "controlplane..", ROOT + "pki..",
                        ROOT + "resources..", "io.fabric8..", "org.eclipse.jetty..")
                .check(classes);
        noClasses().that().resideInAPackage(ROOT + "cron..")
                .should().dependOnClassesThat()
                .resideInAnyPackage(ROOT + "app..", ROOT + "server..", ROOT + "lab..", ROOT + "reconcile..",
                        ROOT + "host..", ROOT + "pki..",
                        ROOT + "ownership..", ROOT + "controlplane..", ROOT + "resources..", "io.fabric8..")
                .check(classes);
    }

    @Test
    void thePartsOfTheControlPlaneMeetAtTheApiServerOnly() {
        for (String part : new String[]{"scheduler", "controllers", "node"}) {
            noClasses().that().resideInAPackage(ROOT + "controlplane." + part + "..")
                    .should().dependOnClassesThat().resideInAnyPackage(ROOT + "controlplane.store..",
                            ROOT + "controlplane.apiserver..", ROOT + "pki..")
                    .check(classes);
        }
    }

    @Test
    void modulesHaveNoCycles() {
        slices().matching("dev.highlander.(*)..").should().beFreeOfCycles().check(classes);
        slices().matching("dev.highlander.controlplane.(*)..").should().beFreeOfCycles().check(classes);
    }

    @Test
    void theRoomsOfAPartHaveNoCycles() {
        for (String part : new String[]{"apiserver", "scheduler", "controllers", "node", "store"}) {
            slices().matching("dev.highlander.controlplane." + part + ".(**)").should().beFreeOfCycles().check(classes);
        }
    }

    @Test
    void eachPackageUsesOnlyLowerFloors() {
        checkFloors(ROOT + "workloads", "base", "guard", "pipeline clusters", "cron process sets injected",
                "host report", "controller");
        checkFloors(ROOT + "app", "cli", "connect", "controller", "operate doctor guard importer raft shards");
        noClasses().that().resideInAPackage(ROOT + "workloads").should().haveNameNotMatching(".*[.]package-info")
                .check(classes);
    }

    /** Each floor is a list of packages. Above them all is the root itself, and nothing else is below it. */
    private static void checkFloors(String root, String... floors) {
        List<String> below = new ArrayList<>();
        for (String floor : floors) {
            List<String> packages = Stream.of(floor.split(" ", -1)).map(name -> root + "." + name + "..").toList();
            for (String own : packages) {
                String[] allowed = Stream.concat(below.stream(), Stream.of(own)).toArray(String[]::new);
                noClasses().that().resideInAPackage(own).should()
                        .dependOnClassesThat(resideInAPackage(root + "..").and(resideOutsideOfPackages(allowed)))
                        .check(classes);
            }
            below.addAll(packages);
        }
        noClasses().that().resideInAPackage(root + ".*..").should()
                .resideOutsideOfPackages(below.toArray(String[]::new)).check(classes);
        slices().matching(root + ".(**)").should().beFreeOfCycles().check(classes);
    }

    @Test
    void theFeaturesOfAServerHaveNoCyclesAndDoNotKnowItsCommands() {
        String server = ROOT + "server";
        slices().matching(server + ".(**)").should().beFreeOfCycles().check(classes);
        noClasses().that()
                .resideInAnyPackage(server + ".keys", server + ".processes", server + ".saved", server + ".servers",
                        server + ".store")
                .should().dependOnClassesThat().resideInAPackage(server + ".up").check(classes);
    }

    /** The command uses the failover's classes, so any use of it by them would close a cycle. */
    @Test
    void onlyAnOperatorsOrderUsesTheSwitchoverCommand() {
        noClasses().that().resideInAPackage(ROOT + "workloads..").and()
                .doNotBelongToAnyOf(Switchover.class, WorkloadOrders.class).should()
                .dependOnClassesThat().belongToAnyOf(Switchover.class).check(classes);
    }

    @Test
    void theGuardDecidesWithoutIoAndWritesInOnePlace() {
        String failover = ROOT + "workloads.guard.failover";
        String[] deciding = {failover, ROOT + "workloads.guard.lease", ROOT + "workloads.guard.placement"};
        String nested = "(\\$.*)?";
        String planners = failover + ".(GuardPlanner|GuardPlan|GuardAction|LostPods|VolumeMoves|HolderEvidence)"
                + nested;
        String readers = ".*[.](GuardObserver|ClusterCache|ClusterReads|(Node|Volume|Storage)Reader|NodeHeartbeats"
                + "|LeaseFollower|LockFollower|WatchedLeases|GuardEvents|DetachWait)" + nested;
        String writers = ".*[.](FailoverController|GuardExecutor|OutageRecorder|MarkerCleaner|ControllerWitness"
                + "|Holds|RemovalTrial|LeaseCollector|SupersededPods|Switchover|LeasePauses|ServerLeaseFollowers)"
                + nested;
        String listers = ".*[.](LeaseWatch|LeaseUsers)" + nested;
        noClasses().that().resideInAnyPackage(deciding).and()
                .haveNameNotMatching(String.join("|", readers, writers, listers)).should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.fabric8.kubernetes.client..", "java.net..")
                .orShould().dependOnClassesThat(resideInAPackage(ROOT + "workloads.base.api")
                        .and(not(belongToAnyOf(WorkloadMemory.class, UnchangedTimer.class))))
                .orShould().dependOnClassesThat().haveNameMatching(readers).check(classes);
        noClasses().that().haveNameMatching(planners).should().dependOnClassesThat()
                .belongToAnyOf(TimeSource.class, InstantSource.class).check(classes);
        noClasses().that().resideInAnyPackage(deciding).and().haveNameNotMatching(writers).should()
                .dependOnClassesThat()
                .haveSimpleName("ApiWriter").orShould().callMethod(LeaseObject.class, "write", LeaseRecord.class)
                .check(classes);
    }

    @Test
    void theTimeOfDayIsReadFromInjectedClocksOnly() {
        noClasses().should().callMethod(System.class, "currentTimeMillis")
                .orShould().callMethod(java.time.Instant.class, "now")
                .check(classes);
    }
}
