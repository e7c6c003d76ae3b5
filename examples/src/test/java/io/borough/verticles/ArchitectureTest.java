package io.borough.verticles;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.flatMapping;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.borough.Borough;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.junit5.BoroughTest;
import io.borough.testing.SecondTier;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.ErasureLedger;
import io.borough.verticles.bus.OwnVertx;
import io.borough.verticles.cli.BoroughCommand;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Imports point one way. A rule that is broken once is broken for ever, so the build holds them. */
@UnitTest
@SecondTier
class ArchitectureTest {
  private static final String[] TOOLS = {"..cli..", "..bench..", "..offline..", "io.borough.junit5"};

  /** The packages of the core, without those sub-packages that belong to features. */
  private static final String CORE = "io\\.borough\\.("
      + "verticles\\.(ring|planner|placement|raft|shard|entry|statemachine|storage|handler|admission|bus|net)"
      + "|impl\\.(transport|stream|flow|payload|membership|message|command|topology|wire"
      + "|client\\.(routing|call|request|exchange|scan|write)))\\..*";

  /** A feature has the same name wherever it has a package. */
  private static final String FEATURES = "io\\.borough\\.(.*\\.)?(timer|outbox|task|feed|backup|erasure|actor|service"
      + "|recording|view|schema|blob|export|inventory|stopped|sweep|admin|client\\.bus|http|gateway|status|workflows"
      + "|cluster)\\..*";

  /** The classes of the core that name features. */
  private static final List<String> HUBS = List.of(
      "MessageType", "LogEntry", "EntryCodec", "KeyLayout", // the formats
      "EntryApplier", "CommandApplier", "TrimApplier", "ExpiryIndex", "AddedTimers", // they apply all kinds of records
      "DelayCheck", "DirectWriteCheck", // the leader checks every kind of mutation
      "ShardStore", "RocksStore", "StoreMemory", "DataCheck", // one store has the records of all features
      "RocksStores", "ShardFeatures", "LagMetrics", // they list the features that add rows
      "RingRequests", // the ring records backups
      "RequestDispatcherVerticle", "DeploymentRegistry", "Deployment", // a pattern has handlers or actors
      "ClientState", "PartitionCalls", "BatchClient"); // they carry out the API

  private static JavaClasses classes;

  @BeforeAll
  static void load() {
    classes = new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/io/borough/examples/"))
        .withImportOption(location -> !location.contains("/io/borough/ci/")).importPackages("io.borough");
    assertThat(classes.size()).as("the modules are on the class path").isGreaterThan(150);
    assertThat(List.of(Borough.class, OwnVertx.class, BoroughCommand.class, BoroughTest.class))
        .as("a class of each module").allMatch(classes::contain);
  }

  /** The core can be read alone. A feature adds its rows through {@code ShardFeature} and {@code QueryTable}. */
  @Test
  void theCoreNamesNoFeatureExceptInItsHubs() {
    Predicate<JavaClass> isOfFeature = type -> type.getName().matches(FEATURES);
    assertThat(classes.stream().filter(type -> type.getName().matches(CORE)).filter(isOfFeature.negate())
        .filter(type -> type.getDirectDependenciesFromSelf().stream()
            .map(use -> use.getTargetClass().getBaseComponentType()).distinct().anyMatch(isOfFeature))
        .map(type -> topLevelName(type).replaceFirst(".*\\.", "")).distinct())
        .containsExactlyInAnyOrderElementsOf(HUBS);
  }

  @Test
  void theTopLevelOfTheNodeSaysWhichPackagesAreTheCore() throws IOException {
    Path node = Path.of("../borough-verticles/src/main/java/io/borough/verticles");
    String[] parts = Files.readString(node.resolve("package-info.java")).split("<h2>");
    try (Stream<Path> files = Files.list(node)) {
      for (Path folder : files.filter(Files::isDirectory).toList()) {
        String name = "io.borough.verticles." + folder.getFileName() + ".";
        assertThat(parts[name.matches(CORE) ? 1 : name.matches(FEATURES) ? 2 : 3])
            .contains("{@code " + folder.getFileName() + "}");
      }
    }
  }

  /**
   * Verticles meet in messages; an import between them would be a way round the bus. The one exception shares no state:
   * erasures are recorded in the target of backups, and the erasures' verticle has a ledger of its own for that.
   */
  @Test
  void verticlePackagesNeverImportEachOther() {
    List<String> packages = verticlePackages();
    assertThat(packages).contains("raft", "erasure", "backup", "actor");
    slices().matching("io.borough.verticles.(*)..")
        .that(describe("have a verticle", slice -> packages.contains(slice.getNamePart(1))))
        .should().notDependOnEachOther()
        .ignoreDependency(resideInAPackage("io.borough.verticles.erasure"), equivalentTo(ErasureLedger.class))
        .ignoreDependency(resideInAPackage("..verticles.handler.."), resideInAPackage("..verticles.actor.."))
        .check(classes);
  }

  /**
   * Returns the packages right below {@code io.borough.verticles} in or below which a node has a verticle. The actors'
   * engine is among them, because it is a part of the handlers' verticles. The package that assembles them is not.
   */
  private static List<String> verticlePackages() {
    return classes.that(assignableTo(VerticleBase.class).and(resideInAPackage("io.borough.verticles.*.."))
            .and(not(resideInAnyPackage(TOOLS))).and(not(resideInAPackage("io.borough.verticles.node..")))
            .or(resideInAPackage("io.borough.verticles.actor")))
        .stream().map(verticle -> verticle.getPackageName().split("\\.")[3]).distinct().toList();
  }

  @Test
  void theTestKitNeedsNoToolsAndNoNodeNeedsTheTestKit() {
    noClasses().that().resideInAPackage("io.borough.junit5")
        .should().dependOnClassesThat().resideInAnyPackage("..cli..", "..bench..", "io.borough.verticles.offline..",
            "io.borough.testing..", "io.borough.verticles.kit..").check(classes);
    noClasses().that().resideOutsideOfPackage("io.borough.junit5")
        .should().dependOnClassesThat().resideInAnyPackage("io.borough.junit5", "org.junit..").check(classes);
  }

  @Test
  void onlyRaftImportsRatis() {
    noClasses().that().resideOutsideOfPackage("io.borough.verticles.raft..")
        .should().dependOnClassesThat().resideInAPackage("org.apache.ratis..").check(classes);
  }

  /** So a shard runs on any log, such as the simulation's. Other verticles reach it by messages. */
  @Test
  void aShardKnowsNoVerticleAndOnlyRaftHostsIt() {
    for (String verticle : verticlePackages()) {
      String packages = "io.borough.verticles." + verticle + "..";
      noClasses().that().resideInAPackage("io.borough.verticles.shard..")
          .should().dependOnClassesThat().resideInAPackage(packages).check(classes);
      if (!verticle.equals("raft")) {
        noClasses().that().resideInAPackage(packages)
            .should().dependOnClassesThat().resideInAPackage("io.borough.verticles.shard..").check(classes);
      }
    }
  }

  /** Ratis reads its log under a lock that it holds while the disk hangs, and the event loop serves all shards. */
  @Test
  void onlyClassesThatLeaveTheEventLoopReadTheLog() {
    noClasses().that().haveNameNotMatching(
            ".*\\.(LastLogEntry|Elections|VoterElection|SerializedRequests|ReplicaContinuity|StoreRecovery"
                + "|ShardStateMachine|RatisPatches|ReplicaHealth|SharedAppender\\$Period)")
        .should().callMethodWhere(target(owner(assignableTo("org.apache.ratis.server.raftlog.RaftLog")))
            .and(target(nameMatching("getLastCommittedIndex|getFlushIndex|getClass")).negate())) // these have no lock
        .check(classes);
  }

  /** Any argument of a log line may hold a user's text, which could forge a line. */
  @Test
  void everyLogEscapesItsText() {
    noClasses().that().haveNameNotMatching(".*\\.(EscapingLogger|EscapingLog|LibraryLogs)") // which reads levels
        .should().dependOnClassesThat().haveSimpleName("LoggerFactory").check(classes);
  }

  /** Vert.x may change its internal classes with any version. Each class named here says why it needs them. */
  @Test
  void onlyTheListedClassesUseTheInternalsOfVertx() {
    String allowed = String.join("|",
        "Contexts", "ContextInternals", "Strands", "ServiceCallContext", // contexts
        "VertxCloseHook", "VerticleHooks", // close hooks
        "Undeployer", "Deployed", "FailedMain", // the children and resources of verticles, and the threads of Vert.x
        "DerivingFuture", "LockWait", // the listeners of futures
        "NettyBuffers", "NettyChannels", "NodeTransport", // Netty
        "Network", // the thread that accepts the test kit's connections
        "BusInternals", // the interceptors of the event bus
        "CachedRoutes", "OwnConsumers", // what heals the event bus after a split
        "KnownClasses", // the classes in which vertx-hazelcast keeps addresses
        "BoundedBuffer", // the ranges of a buffer
        "MessageInternals", "StickySelector", // the order, the timeouts and the codecs of the application's messages
        "ApplicationRegistry", "EscapingLog"); // metrics and the log
    noClasses().that().haveNameNotMatching(".*\\.(" + allowed + ")(\\$.*)?")
        .should().dependOnClassesThat().resideInAnyPackage("io.vertx..internal..", "io.vertx..impl..").check(classes);
  }

  /** A private member of Vert.x is reached only by the enum of its jar, which says why and what is lost without it. */
  @Test
  void onlyTheListedClassesReachPrivateMembersByName() {
    String allowed = String.join("|", "VertxMember", "Deployed\\$Member", // of Vert.x
        "RatisPatches", "RatisTimers", "LogWriters", "LogBackend", // of Ratis and of the log's backend
        "FailureCopies", // of the API's exceptions
        "PartCopies", "RecordCodec", "ServiceProxies", "ProxyInterfaces"); // of the classes that they are given
    noClasses().that().haveNameNotMatching(".*\\.(" + allowed + ")(\\$.*)?")
        .should().accessTargetWhere(describe("a member is found by its name", access ->
            access.getName().matches("getDeclared(Field|Method)|privateLookupIn"))).check(classes);
    noClasses().that(describe("use the internals of Vert.x", (JavaClass each) -> each.getDirectDependenciesFromSelf()
            .stream().anyMatch(used -> used.getTargetClass().getName().matches("io\\.vertx.*\\.(internal|impl)\\..*"))))
        .should().accessTargetWhere(describe("a member is opened", access ->
            access.getName().matches("(set|trySet)Accessible"))).check(classes);
  }

  /** A class that held it could reach every part of the node, and its constructor would not say which it uses. */
  @Test
  void onlyTheClassesThatAssembleANodeKnowItsClientRuntime() {
    noClasses().that().haveNameNotMatching(".*\\.(AbstractNode|ClientNode|DataNode|NodeBootstrap)(\\$.*)?")
        .and().doNotBelongToAnyOf(ClientRuntime.class)
        .should().dependOnClassesThat().belongToAnyOf(ClientRuntime.class).check(classes);
  }

  @Test
  void aNodeReadsTheTimeFromItsTickerAndItsClock() {
    String allowed = String.join("|",
        "Ticker", "NodeClock", // their SYSTEM constants
        "EventLoopWatchdog", "LogLimiter", // a thread blocks, and a disk fills, in real time
        "ThreadMonitor", // it samples real threads, for all nodes of the JVM
        "ReplicaHealth", "SerializedRequests", "VoterElection", // they wait for Ratis, which runs in real time
        "ClockAndIds", // a lease's holder has only the public API
        "PartialSnapshots", "WebTokens"); // they compare the times of files and of tokens, which others have set
    noClasses().that().resideOutsideOfPackages(TOOLS).and().haveNameNotMatching(".*\\.(" + allowed + ")(\\$.*)?")
        .should().accessTargetWhere(describe("the system's time", access ->
            access.getTargetOwner().isEquivalentTo(System.class)
                && access.getName().matches("nanoTime|currentTimeMillis")))
        .check(classes);
  }

  // A part that chose the system's ticker by itself would compare deadlines of two tickers.
  @Test
  void onlyTheListedClassesChooseTheTimeOfTheSystem() {
    String allowed = String.join("|",
        "Ticker", "NodeClock", "DataNode", "ClientNode", "OwnVertx", "ClusteredVertxBuilder", // the defaults of a node
        "ClientRuntime", "FrameMessenger", "RocksStores", "StoreVerifier", "AccessControl", // also used without a node
        "HandlerTraffic", // the routes also serve an application's own implementation of Borough
        "ThrottledGrpc", "SharedStreams", "StreamSplitter"); // they work beside Ratis, which runs in real time
    noClasses().that().resideOutsideOfPackages(TOOLS).and().haveNameNotMatching(".*\\.(" + allowed + ")(\\$.*)?")
        .should().accessField(Ticker.class, "SYSTEM").orShould().accessField(NodeClock.class, "SYSTEM")
        .check(classes);
  }

  @Test
  void simulatedCodeDrawsNoRandomNumbersAndReadsNoDateByItself() {
    simulatedCodeAvoids("java.util.UUID.randomUUID|java.lang.Math.random|java.util.Collections.shuffle"
        + "|java.*Random.(<init>|current)|java.time.*\\.now",
        "FolderStore", // the name of a temporary file
        "HiddenCauses", // its ids are only shown, and have one length
        "RetryLater", // it compares a date that a service outside has set
        "ClockAndIds", // its SYSTEM constant
        "BoroughClusterManager", // no run has one
        "ClusterSeed"); // it prepares folders before any node runs
  }

  @Test
  void simulatedCodeStartsNoThreadByItself() {
    simulatedCodeAvoids("java.lang.Thread.(<init>|sleep|ofVirtual|ofPlatform|startVirtualThread)"
        + "|java.*(PoolExecutor|Timer).<init>|java.*Executors.new.*"
        + "|java.*\\.(delayedExecutor|orTimeout|parkNanos|parallelStream)|.*\\.DedicatedThread\\..*",
        "FailedMain", // for a node with a Vert.x of its own
        "ThreadMonitor", // a simulated environment does not allow it
        "IteratingThread", // the simulation's services stream no iterator
        "CallWarnings", // it needs only the public API, and its timer only lets a warning be repeated
        "TrainingRun"); // a program of its own
  }

  @Test
  void simulatedCodeUsesTheMonitorAndVirtualThreadsOnlyThroughItsEnvironment() {
    simulatedCodeAvoids(".*\\.ThreadMonitor\\..*|.*\\.Environment.VIRTUAL_THREADS",
        "ThreadMonitor", "SharedThread"); // which asks its environment first
  }

  @Test
  void simulatedCodeSetsNoTimeoutOnAThreadOfNetty() {
    simulatedCodeAvoids("io.vertx.*Future.*\\.timeout",
        "ClusterSurvey", "ErasureVerticle", // their futures have a context
        "DerivingFuture", "LockWait", // they pass the application's call on
        "Candidate", // the simulation's singletons have a stop timeout that no run reaches
        "VertxCloseHook"); // the simulation closes no Vert.x under a running node
  }

  @Test
  void simulatedCodeTakesItsEnvironmentFromItsTicker() {
    simulatedCodeAvoids(".*\\.Environment.SYSTEM",
        "Ticker", "DataFolder", // the defaults
        "HandlerStrands", // a handler starts before it has a node, and the simulation's handlers are on event loops
        "BackupTarget"); // it blocks until its threads have ended
  }

  @Test
  void simulatedCodeTakesTheSizeOfTheHeapFromItsTicker() {
    simulatedCodeAvoids("java.lang.Runtime.maxMemory|.*\\.MemoryPlan.ofJvm|.*\\.ByteBudget.ofHeap",
        "MemoryPlan", "HeapUse", "ByteBudget", "FrameMessenger", // for their users without a node
        "Checks", // defaults of RocksDB's buffers, which are the same for every heap of 256 MiB or more
        "UnreadItems", // one count for the JVM, whose bound no run reaches
        "UnfinishedFrames", "HeapReserve", "ClientReads", // the simulation has no sockets
        "SocketRoute", "HeldReply", // and no HTTP
        "MachineCheck", "NodeFigures"); // they report the real machine
  }

  /** Checks that the code which the simulation runs leaves some members to its {@code Environment}. */
  private static void simulatedCodeAvoids(String members, String... exceptions) {
    String real = "Environment|RealMachine|NodeHome|EventLoopWatchdog|" + String.join("|", exceptions);
    Pattern avoided = Pattern.compile(members);
    noClasses().that().resideOutsideOfPackages(TOOLS)
        .and().resideOutsideOfPackages("..raft..", "..bus..", "..socket..", "..net..", "..gateway..", "..access..",
            "..security..", "..s3..")
        .and().haveNameNotMatching(".*\\.(" + real + ")(\\$.*)?")
        .should().accessTargetWhere(describe("what a seed cannot repeat: use ticker.environment()",
            access -> avoided.matcher(access.getTargetOwner().getName() + "." + access.getName()).matches()))
        .check(classes);
  }

  /** A call of the native database misses the changes that are still in the overlay. */
  @Test
  void onlyTheWrappersOfRocksDbHoldTheNativeDatabase() {
    assertThat(classes.stream().filter(type -> type.getDirectDependenciesFromSelf().stream()
            .anyMatch(use -> use.getTargetClass().getName().equals("org.rocksdb.RocksDB")))
        .map(JavaClass::getSimpleName))
        .containsOnly("GuardedRocksDb", "OverlaidRocksDb", "WriteOverlay", "ReadOnlyRocksDb", "RocksLibrary");
  }

  @Test
  void onlyStorageImportsRocksDb() {
    noClasses().that().resideOutsideOfPackage("io.borough.verticles.storage..")
        .should().dependOnClassesThat().resideInAPackage("org.rocksdb..").check(classes);
  }

  /** The module is optional, and is found by its service alone. */
  @Test
  void onlyTheStoreInS3ImportsTheAwsSdkAndNobodyImportsThatStore() {
    assertThat(classes.containPackage("io.borough.verticles.s3")).as("borough-s3 is on the class path").isTrue();
    noClasses().that().resideOutsideOfPackage("io.borough.verticles.s3")
        .should().dependOnClassesThat().resideInAnyPackage("software.amazon..", "io.borough.verticles.s3")
        .check(classes);
  }

  /** Two coordinators must plan the same, and a plan must be testable without a cluster. */
  @Test
  void thePlannerIsPure() {
    classes().that().resideInAPackage("io.borough.verticles.planner..")
        .should().onlyDependOnClassesThat().resideInAnyPackage("io.borough.verticles.planner..",
            "io.borough.impl.topology..", "io.borough.impl.invariant", "io.borough.info..", "java.lang..",
            "java.util..")
        .check(classes);
  }

  /** What survives a power failure depends on what is forced to the disk, and in which order. */
  @Test
  void onlyOnePackageForcesFilesToTheDisk() {
    noClasses().that().resideOutsideOfPackage("io.borough.verticles.io..")
        .should().callMethod(FileChannel.class, "force", boolean.class).check(classes);
    classes().that().resideInAPackage("io.borough.verticles.io..")
        .should().onlyDependOnClassesThat().resideInAnyPackage("io.borough.verticles.io..", "java..").check(classes);
  }

  /** Hazelcast connects the bus and decides nothing, so nobody else may ask it. */
  @Test
  void onlyTheBusImportsHazelcast() {
    noClasses().that().resideOutsideOfPackage("io.borough.verticles.bus..")
        .should().dependOnClassesThat().resideInAPackage("com.hazelcast..").check(classes);
  }

  /** A front end that only asks has neither Ratis nor RocksDB nor Hazelcast on its class path. */
  @Test
  void theClientSideNeedsVertxCoreAlone() {
    classes().that().resideInAPackage("io.borough..").and().resideOutsideOfPackage("io.borough.verticles..")
        .and().resideOutsideOfPackages("io.borough.junit5", "io.borough.cluster..", "io.borough.workflows..")
        .should().onlyDependOnClassesThat().resideInAnyPackage("io.borough", "io.borough.options", "io.borough.error",
            "io.borough.codec", "io.borough.info", "io.borough.web", "io.borough.impl..", "java..", "javax..",
            "io.vertx..", "io.netty..", "com.fasterxml.jackson..", "org.jspecify..")
        .check(classes);
  }

  /** What only a data node needs belongs in borough-verticles. Each class named here says why it stays. */
  @Test
  void theApiReachesEveryClassOfItsJar() {
    Map<String, Set<String>> imports = importsWithinTheApiJar();
    Set<String> reached =
        reachable(imports, imports.keySet().stream().filter(name -> !name.startsWith("impl.")).toList());
    assertThat(imports.keySet()).filteredOn(name -> !reached.contains(name))
        .filteredOn(name -> !name.startsWith("impl.invariant.")) // either jar may assert
        .containsExactlyInAnyOrder(
            "impl.message.feed.ChangeWriter", // it shares a private format with ChangeReader
            "impl.http.feed.StateResponse", // it shares the private framing of feeds
            "impl.encoding.ContentTypes", // the compiler copies its constants
            "impl.view.ErasedRows"); // it shares the private layout of views
  }

  /** Returns what each top-level class of borough-vertx uses there, by the names below {@code io.borough}. */
  private static Map<String, Set<String>> importsWithinTheApiJar() {
    Pattern ofJar = Pattern.compile("io\\.borough(\\.(options|error|codec|info|web|impl\\..*))?");
    Predicate<JavaClass> isOfJar = type -> ofJar.matcher(type.getPackageName()).matches();
    return classes.stream().filter(isOfJar).filter(type -> !type.getSimpleName().equals("package-info"))
        .collect(groupingBy(ArchitectureTest::topLevelName, TreeMap::new, flatMapping(
            type -> type.getDirectDependenciesFromSelf().stream()
                .map(use -> use.getTargetClass().getBaseComponentType()).distinct().filter(isOfJar)
                .map(ArchitectureTest::topLevelName), toSet())));
  }

  /** Returns the starts, and all that they import directly or indirectly. */
  private static Set<String> reachable(Map<String, Set<String>> imports, Collection<String> starts) {
    Set<String> reached = new TreeSet<>(starts);
    for (Deque<String> open = new ArrayDeque<>(starts); !open.isEmpty();) {
      imports.getOrDefault(open.pop(), Set.of()).stream().filter(reached::add).forEach(open::add);
    }
    return reached;
  }

  private static String packageOf(String type) {
    return type.substring(0, Math.max(0, type.lastIndexOf('.')));
  }

  private static String topLevelName(JavaClass type) {
    return type.getName().substring("io.borough.".length()).split("\\$")[0];
  }

  /** A name in a log line, a stack trace or a page then means one class. */
  @Test
  void noTwoClassesShareASimpleName() {
    assertThat(classes.stream().filter(JavaClass::isTopLevelClass).map(JavaClass::getSimpleName)
        .filter(name -> !name.equals("package-info"))).doesNotHaveDuplicates();
  }

  @Test
  void theClusterToolkitUsesOnlyThePublicApi() {
    classes().that().resideInAPackage("io.borough.cluster..")
        .should().onlyDependOnClassesThat().resideInAnyPackage("io.borough", "io.borough.options", "io.borough.error",
            "io.borough.info", "io.borough.cluster..", "java..", "io.vertx..", "com.fasterxml.jackson..",
            "org.jspecify..", "io.borough.impl.error") // which names the call in a failure
        .check(classes);
    slices().matching("io.borough.cluster.impl.(**)").should().beFreeOfCycles().check(classes);
  }

  @Test
  void workflowsUseOnlyThePublicApi() {
    classes().that().resideInAPackage("io.borough.workflows..")
        .should().onlyDependOnClassesThat().resideInAnyPackage("io.borough", "io.borough.options", "io.borough.error",
            "io.borough.codec", "io.borough.info", "io.borough.workflows..", "java..", "io.vertx..", "org.jspecify..",
            "com.fasterxml.jackson..", "io.borough.impl.recording", // which describes the calls that runs store
            "io.borough.impl.invariant") // only assertions call the last one
        .check(classes);
  }

  /** The actor, the declaration and the calling side stand above the engine, and the stored rows below it. */
  @Test
  void theEngineOfWorkflowsLiesBelowTheirApi() {
    noClasses().that().resideInAPackage("io.borough.workflows.impl..")
        .should().dependOnClassesThat(resideInAPackage("io.borough.workflows").and(not(describe("are values",
            type -> type.getName().matches(".*\\.(Workflow(Failure|State|Status.*)?|Signal|UndoableStep\\$Undo)")))))
        .check(classes);
    noClasses().that().resideInAnyPackage("io.borough.workflows.impl", "io.borough.workflows.impl.inferred")
        .should().dependOnClassesThat().resideInAPackage("io.borough.workflows.impl.engine").check(classes);
  }

  @Test
  void theInferredRulesOfWorkflowsHaveOneEntrance() {
    noClasses().that().resideOutsideOfPackage("io.borough.workflows.impl.inferred")
        .should().dependOnClassesThat(resideInAPackage("io.borough.workflows.impl.inferred")
            .and(not(describe("InferredRun", type -> type.getName().contains(".InferredRun")))))
        .check(classes);
  }

  /** An application brings these libraries only if it uses the class that needs one. */
  @Test
  void onlyOneClassEachNeedsVertxWebAndVertxHealthCheck() {
    noClasses().that().resideOutsideOfPackage("io.borough.examples..").and().doNotHaveSimpleName("BoroughWeb")
        .should().dependOnClassesThat().resideInAPackage("io.vertx.ext.web..").check(classes);
    noClasses().that().resideOutsideOfPackage("io.borough.examples..").and().doNotHaveSimpleName("BoroughHealth")
        .should().dependOnClassesThat().resideInAPackage("io.vertx.ext.healthchecks..").check(classes);
    noClasses().that().resideOutsideOfPackages("io.borough.examples..", "io.borough.web")
        .should().dependOnClassesThat().resideInAPackage("io.borough.web").check(classes);
  }

  /** Code that only lets an old program run is deleted, and the changelog has the upgrade step. */
  @Test
  void nothingIsDeprecated() {
    noClasses().should().dependOnClassesThat().belongToAnyOf(Deprecated.class).check(classes);
  }

  @Test
  void theApiHasNoOtherPackages() {
    classes().that()
        .resideOutsideOfPackages("io.borough.impl..", "io.borough.verticles..", "io.borough.cluster.impl..",
            "io.borough.workflows.impl..")
        .should().resideInAnyPackage("io.borough", "io.borough.options", "io.borough.error", "io.borough.codec",
            "io.borough.info", "io.borough.web", "io.borough.junit5", "io.borough.cluster", "io.borough.workflows")
        .check(classes);
  }

  @Test
  void noSignatureOfTheApiNamesAClassOfTheImplementation() {
    Predicate<JavaClass> isInternal = type -> type.getName().matches("io\\.borough\\.(.*\\b)?(impl|verticles)\\..*");
    assertThat(classes.stream().filter(type -> !isInternal.test(type) && isVisible(type))
        .flatMap(type -> type.getMembers().stream()).filter(ArchitectureTest::isVisible)
        .filter(member -> member.getAllInvolvedRawTypes().stream().anyMatch(isInternal))).isEmpty();
  }

  private static boolean isVisible(HasModifiers item) {
    return item.getModifiers().contains(JavaModifier.PUBLIC) || item.getModifiers().contains(JavaModifier.PROTECTED);
  }

  @Test
  void everyTypeOfTheRootPackageIsInOneGroupOfItsJavadoc() throws IOException {
    Path root = Path.of("..", "borough-vertx", "src", "main", "java", "io", "borough");
    String javadoc = Files.readString(root.resolve("package-info.java"));
    List<String> grouped = Pattern.compile("(?s)<dd>.*?</dd>").matcher(javadoc).results()
        .flatMap(group -> Pattern.compile("\\{@link (\\w+)}").matcher(group.group()).results())
        .map(link -> link.group(1)).toList();
    assertThat(classes.getPackage("io.borough").getClasses().stream()
        .filter(type -> type.isTopLevelClass() && !type.isArray() && isVisible(type)).map(JavaClass::getSimpleName))
        .containsExactlyInAnyOrderElementsOf(grouped);
  }

  /** Each of these classes uses package-private members of a public type, which must not become public. */
  @Test
  void theRootPackageHasOnlyTheApiAndTheListedClasses() {
    assertThat(classes.getPackage("io.borough").getClasses().stream()
        .filter(type -> type.isTopLevelClass() && !type.isArray() && !isVisible(type))
        .map(JavaClass::getSimpleName).filter(name -> !name.equals("package-info")))
        .containsExactlyInAnyOrder("ActorMembers", "Declaration", "Declarations", "RowConversion");
  }

  /**
   * A released type has static or default methods, and their code names that type again. No other circle exists, so
   * each one passes through the root package or that of Codec.
   */
  @Test
  void theApiJarHasOnlyTheListedCirclesOfImports() {
    // These classes lead to the whole calling side.
    Map<String, String> factories = Map.of(
        "Borough", "impl.node", "BoroughVerticle", "impl.node", "RequestVerticle", "impl.node", // create or find a node
        "ClusteredVertx", "impl.node", // finds the provider
        "ChangeCursor", "impl.client.feed"); // parses a cursor
    Map<String, Set<String>> imports = new TreeMap<>();
    importsWithinTheApiJar().forEach((type, used) -> used.stream().map(ArchitectureTest::packageOf)
        .filter(target -> !target.equals(packageOf(type)) && !target.equals(factories.get(type)))
        .forEach(imports.computeIfAbsent(packageOf(type), first -> new TreeSet<>())::add));
    Predicate<String> isOnCircle = name -> reachable(imports, imports.get(name)).contains(name);
    assertThat(imports.keySet()).filteredOn(isOnCircle).containsExactlyInAnyOrder("",
        "codec", "impl.encoding", // Codec.of makes a Codec
        "options", // RequestOptions has a Principal
        "impl.recording", // the default methods of Turn record calls
        "impl.service", // ServiceActor serves an interface, and Borough.service makes a proxy
        "impl.payload", // Payload.of makes a Payload
        "impl.flow", // ItemStream.of makes an ItemStream
        "impl.spi"); // the API's classes pass their own types to a node's turn
    imports.remove("");
    imports.remove("codec");
    assertThat(imports.keySet()).filteredOn(isOnCircle).as("circles beside the root package").isEmpty();
  }

  @Test
  void onlyItsFactoriesLeadFromTheApiToNodesAndFormats() {
    noClasses().that().resideInAnyPackage("io.borough", "io.borough.options", "io.borough.error", "io.borough.codec",
        "io.borough.info").and()
        .haveNameNotMatching("io.borough.(Borough|ChangeCursor|ClusteredVertx|(Borough|Request)Verticle)")
        .should().dependOnClassesThat(resideInAPackage("io.borough.impl..").and(not(resideInAnyPackage(
            "..impl.recording", "..impl.service", "..impl.payload", "..impl.flow", "..impl.spi", "..impl.codec",
            "..impl.encoding", "..impl.error", "..impl.options", "..impl.cron", "..impl.log"))))
        .check(classes);
  }

  @Test
  void wireAndTopologyKnowNothingAboveThem() {
    noClasses().that().resideInAnyPackage("io.borough.impl.wire..", "io.borough.impl.topology..")
        .should().dependOnClassesThat().resideInAnyPackage("io.borough.impl.command..", "io.borough.impl.message..",
            "io.borough.impl.transport..", "io.borough.impl.stream..", "io.borough.impl.flow..",
            "io.borough.impl.client..", "io.borough.verticles..")
        .check(classes);
  }

  @Test
  void commandsAndMessagesKnowNothingOfTheirCarriers() {
    noClasses().that().resideInAnyPackage("io.borough.impl.command..", "io.borough.impl.message..")
        .should().dependOnClassesThat().resideInAnyPackage("io.borough.impl.transport..", "io.borough.impl.stream..",
            "io.borough.impl.flow..", "io.borough.impl.client..", "io.borough.verticles..")
        .check(classes);
    classes().that().resideInAPackage("io.borough.verticles.entry")
        .should().onlyDependOnClassesThat(resideOutsideOfPackage("io.borough..").or(resideInAnyPackage(
            "..verticles.entry", "..impl.command..", "..impl.wire", "..impl.topology", "io.borough.error")))
        .check(classes);
  }

  /** These parts are used by the verticle's package, and know nothing of Raft's other parts but the shared streams. */
  @Test
  void theSubPackagesOfRaftKnowOnlyThemselves() {
    for (String part : List.of("snapshot", "log", "append")) {
      noClasses().that().resideInAPackage("io.borough.verticles.raft." + part)
          .should().dependOnClassesThat(resideInAPackage("io.borough.verticles.raft..")
              .and(resideOutsideOfPackage("io.borough.verticles.raft." + part))
              .and(resideOutsideOfPackage("io.borough.verticles.raft.append")))
          .check(classes);
    }
  }

  /** In each part a package imports only those that are named after it, so that the part can be read from its end. */
  @Test
  void thePackagesOfEachPartImportDownwards() {
    assertOrder("verticles.raft", "", ".monitor", ".group", ".server", ".peer", ".folder");
    assertOrder("verticles.shard", "", ".monitor", ".backup", ".erasure", ".timer", ".outbox", ".task", ".term",
        ".replica", ".write", ".time", ".read");
    assertOrder("verticles", ".handler", ".actor", ".actor.version", ".actor.data", ".actor.queue", ".actor.reply",
        ".actor.deadlock", ".actor.memory", ".admission");
    assertOrder("verticles.storage", ".stopped", "", ".apply", ".inventory", ".erasure", ".task", ".outbox", ".timer",
        ".batch", ".feed", ".feed.history", ".query", ".compaction", ".rocks", ".format");
    assertOrder("verticles.gateway", "", ".route", ".flow", ".connection", ".syntax");
    assertOrder("verticles", "", ".node", ".bus", ".net", ".metrics");
    assertOrder("impl", ".node", ".client", ".client.admin", ".client.sweep", ".client.partition", ".client.export",
        ".client.blob", ".client.write", ".client.timer", ".client.outbox", ".client.task", ".client.exchange",
        ".client.call", ".client.feed", ".client.scan", ".client.request", ".client.routing", ".client.service");
    assertOrder("verticles.cli", "", ".data", ".offline", ".operator", ".node", ".http", ".shell");
    assertOrder("impl", ".transport.peer", ".transport.bus", ".transport.socket", ".transport.frame", ".transport",
        ".memory", ".async");
  }

  private static void assertOrder(String part, String... fromTopToBottom) {
    String[] packages = Stream.of(fromTopToBottom).map(each -> "io.borough." + part + each).toArray(String[]::new);
    for (int i = 1; i < packages.length; i++) {
      noClasses().that().resideInAPackage(packages[i])
          .should().dependOnClassesThat().resideInAnyPackage(Arrays.copyOf(packages, i)).check(classes);
    }
  }

  @Test
  void thereAreNoCycles() {
    for (String root : List.of("io.borough.impl.", "io.borough.verticles.")) {
      assertNoCycles("the parts of " + root, type -> type.getPackageName().startsWith(root)
          ? type.getPackageName().substring(root.length()).split("\\.")[0] : null);
      assertNoCycles("the packages of " + root,
          type -> type.getPackageName().startsWith(root) ? type.getPackageName() : null);
    }
  }

  /** Each of these classes can be read without those that call it. A nested class counts as its outer one. */
  @Test
  void theClassesOfTheClientAndOfTheHandlersFormNoCycles() {
    Pattern names = Pattern.compile("io\\.borough\\.(impl\\.client|verticles\\.(handler|actor|admission))\\..*");
    assertNoCycles("the classes of the client and of the handlers",
        type -> names.matcher(type.getName()).matches() ? type.getName().split("\\$")[0] : null);
  }

  /**
   * Takes a function, because ArchUnit's {@code matching} compiles its pattern again for each dependency.
   *
   * @param sliceOf returns null for a class that is left out
   */
  private static void assertNoCycles(String description, Function<JavaClass, String> sliceOf) {
    slices().assignedFrom(new SliceAssignment() {
      @Override
      public SliceIdentifier getIdentifierOf(JavaClass type) {
        String slice = sliceOf.apply(type);
        return slice == null ? SliceIdentifier.ignore() : SliceIdentifier.of(slice);
      }

      @Override
      public String getDescription() {
        return description;
      }
    }).should().beFreeOfCycles().check(classes);
  }
}
