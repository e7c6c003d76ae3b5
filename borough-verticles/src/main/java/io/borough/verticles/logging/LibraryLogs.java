package io.borough.verticles.logging;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.SubstituteLogger;

/**
 * Gives the loggers of a node's libraries default levels, at which they report faults and not their routine. A logger
 * is left alone when the application has set a level for it or for a package above it, and none is made to log more
 * than the root logger does.
 *
 * <p>Thread: any.
 *
 * @see "docs/reference/logs.md"
 */
public enum LibraryLogs {
  /**
   * Ratis, with its own copies of gRPC and Netty. Its transport warns of each request and each connection that a
   * stopping or starting peer does not take; {@code PeerReconnector} reports a peer that runs and stays silent.
   */
  RATIS(
      new Default("org.apache.ratis", Level.WARN),
      new Default("org.apache.ratis.grpc.server.GrpcLogAppender", Level.ERROR),
      new Default("org.apache.ratis.grpc.server.GrpcServerProtocolService", Level.ERROR),
      new Default("org.apache.ratis.grpc.GrpcUtil", Level.ERROR)),

  /** The Netty of a Vert.x that Borough creates, which lists its settings at DEBUG, Logback's default level. */
  NETTY(new Default("io.netty", Level.INFO)),

  /**
   * The Hazelcast and the clustered event bus that Borough creates. Hazelcast takes a logger factory only for the
   * whole JVM. Both warn with a stack trace of each attempt to reach a node that has stopped.
   */
  HAZELCAST(
      new Default("com.hazelcast", Level.WARN),
      new Default(LibraryLogs.HAZELCAST_FACTORY, Level.ERROR),
      new Default("com.hazelcast.spi.impl.operationservice", Level.ERROR),
      new Default("com.hazelcast.spi.impl.eventservice.impl.operations", Level.ERROR), // repeated as members join
      new Default("com.hazelcast.internal.server.tcp.TcpServerConnection", Level.ERROR), // a stopping member's reset
      new Default("io.vertx.core.eventbus.impl.clustered.ClusteredEventBus", Level.ERROR),
      new Default("io.vertx.core.eventbus.impl.clustered.OutboundConnection", Level.ERROR)),

  /** The AWS SDK of borough-s3, which at DEBUG logs each request that it signs, with the session token. */
  AWS_SDK(new Default("software.amazon.awssdk", Level.INFO));

  /** The system property that leaves all levels as they are when it is {@code false}. */
  static final String PROPERTY = "borough.quietLibraries";

  /**
   * gRPC logs through java.util.logging with every backend. Its server warns with a stack trace of each reply to a
   * stream that a stopping peer has closed.
   */
  private static final Default GRPC_SERVER =
      new Default("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler", Level.ERROR);

  /**
   * Asks for JVM flags that speed up what Borough does not use. It logs through java.util.logging unless a system
   * property names another backend.
   */
  private static final String HAZELCAST_FACTORY = "com.hazelcast.instance.impl.HazelcastInstanceFactory";

  private static final Logger LOG = EscapingLogger.of(LibraryLogs.class);

  private final List<Default> defaults;
  private final AtomicBoolean advised = new AtomicBoolean();

  /** The level of a logger for which the application has set none. */
  private record Default(String logger, Level level) {
    /** Returns whether a logger writes more than this level allows. */
    boolean isExceededBy(Logger other) {
      return switch (level) {
        case ERROR -> other.isWarnEnabled();
        case WARN -> other.isInfoEnabled();
        default -> other.isDebugEnabled();
      };
    }
  }

  LibraryLogs(Default... defaults) {
    this.defaults = List.of(defaults);
  }

  /**
   * Sets the levels. Call it before the library's first class is used, since a logger of slf4j-simple keeps the level
   * that it was created with. Where the levels cannot be set, logs one line that says which to set.
   */
  public void quiet() {
    if ("false".equalsIgnoreCase(System.getProperty(PROPERTY))) {
      return;
    }
    Optional<LogBackend> backend = LogBackend.of(LoggerFactory.getILoggerFactory());
    try {
      if (this == RATIS && !(backend.isPresent() && wantsGrpcWarnings(backend.get()))) {
        quietJavaLogging(GRPC_SERVER.logger());
      } else if (this == HAZELCAST) {
        quietJavaLogging(HAZELCAST_FACTORY);
      }
      if (backend.isPresent()) {
        setLevels(backend.get(), defaults);
        if (this == RATIS) {
          quietOlderTerms(backend.get());
        }
      } else {
        advise(LoggerFactory.getILoggerFactory().getClass().getName() + " is not known");
      }
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) { // another version
      advise(e.toString());
    }
  }

  private static void quietOlderTerms(LogBackend backend) throws ReflectiveOperationException {
    Logger logger = LoggerFactory.getLogger(DivisionLogger.NAME);
    if (!(logger instanceof DivisionLogger)) {
      backend.replace(LoggerFactory.getILoggerFactory(), new DivisionLogger(logger));
    }
  }

  private static boolean wantsGrpcWarnings(LogBackend backend) throws ReflectiveOperationException {
    return isConfigured(backend, GRPC_SERVER.logger()) && LoggerFactory.getLogger(GRPC_SERVER.logger()).isWarnEnabled();
  }

  private static synchronized void quietJavaLogging(String logger) throws ReflectiveOperationException {
    LogBackend backend = new LogBackend.JavaLogging();
    if (java.util.logging.Logger.getLogger("").isLoggable(java.util.logging.Level.WARNING)
        && !isConfigured(backend, logger)) {
      backend.setLevel(logger, Level.ERROR);
    }
  }

  private static synchronized void setLevels(LogBackend backend, List<Default> defaults)
      throws ReflectiveOperationException {
    Logger root = LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    List<Default> missing = new ArrayList<>(); // found first: a level that is set here looks like the application's
    for (Default each : defaults) {
      if (each.isExceededBy(root) && !isConfigured(backend, each.logger())) {
        missing.add(each);
      }
    }
    for (Default each : missing) {
      backend.setLevel(each.logger(), each.level());
    }
  }

  private static boolean isConfigured(LogBackend backend, String logger) throws ReflectiveOperationException {
    int dot = logger.lastIndexOf('.');
    return backend.hasLevel(logger) || dot > 0 && isConfigured(backend, logger.substring(0, dot));
  }

  private void advise(String why) {
    Default first = defaults.get(0);
    if (first.isExceededBy(LoggerFactory.getLogger(first.logger())) && advised.compareAndSet(false, true)) {
      LOG.info("Borough cannot set the levels of its libraries' loggers ({}). For a quiet log set {}", why,
          defaults.stream().map(each -> each.logger() + "=" + each.level()).collect(Collectors.joining(", ")));
    }
  }

  /**
   * The logger of Ratis's replicas, with one routine warning at INFO: that a request of an older term was refused. Any
   * transfer of a leadership may cross the old leader's last heartbeat. A level would also hide the warnings that
   * matter, such as that of a lost majority. Thread: any.
   */
  static final class DivisionLogger extends SubstituteLogger {
    static final String NAME = "org.apache.ratis.server.RaftServer$Division";
    static final String OLDER_TERM =
        "{}: Failed to recognize {} as leader for {} since peerTerm = {} < currentTerm = {}";

    DivisionLogger(Logger delegate) {
      super(NAME, null, true);
      setDelegate(delegate);
    }

    @Override
    public void warn(String format, Object... arguments) {
      if (OLDER_TERM.equals(format)) {
        info(format, arguments);
      } else {
        super.warn(format, arguments);
      }
    }
  }
}
