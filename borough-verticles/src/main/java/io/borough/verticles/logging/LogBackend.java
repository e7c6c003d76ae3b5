package io.borough.verticles.logging;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The levels of the library that SLF4J is bound to, for which SLF4J has no API. Logback and Log4j are no dependencies,
 * so their public methods are called by reflection.
 *
 * <p>Thread: one at a time.
 */
interface LogBackend {
  /** Returns whether a logger has a level of its own, and not only an inherited one. */
  boolean hasLevel(String logger) throws ReflectiveOperationException;

  /** Sets the level of a logger, which those below it inherit. The level is INFO, WARN or ERROR. */
  void setLevel(String logger, Level level) throws ReflectiveOperationException;

  /** Makes a factory return this logger for its name from now on, if the backend has no filters of its own. */
  default void replace(ILoggerFactory factory, Logger logger) throws ReflectiveOperationException {}

  /** Returns the backend of a factory; empty for one that is not known here. */
  static Optional<LogBackend> of(ILoggerFactory factory) {
    return Optional.ofNullable(switch (factory.getClass().getName()) {
      case "org.slf4j.simple.SimpleLoggerFactory" -> new Simple(factory.getClass().getClassLoader());
      case "ch.qos.logback.classic.LoggerContext" -> new Logback(factory);
      case "org.apache.logging.slf4j.Log4jLoggerFactory" -> new Log4j(factory.getClass().getClassLoader());
      case "org.slf4j.jul.JDK14LoggerFactory" -> new JavaLogging();
      default -> null;
    });
  }

  /** slf4j-simple, whose loggers take their level when they are created: from a system property, or from its file. */
  record Simple(ClassLoader loader) implements LogBackend {
    private static final String KEY = "org.slf4j.simpleLogger.log.";

    @Override
    public boolean hasLevel(String logger) throws ReflectiveOperationException {
      return System.getProperty(KEY + logger) != null || settings().containsKey(KEY + logger);
    }

    @Override
    public void setLevel(String logger, Level level) throws ReflectiveOperationException {
      settings().setProperty(KEY + logger, level.name());
    }

    /** Returns what it has read from its file. */
    private Properties settings() throws ReflectiveOperationException {
      Object configuration = read(loader.loadClass("org.slf4j.simple.SimpleLogger"), "CONFIG_PARAMS", null);
      return (Properties) read(configuration.getClass(), "properties", configuration);
    }

    private static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    }

    @Override
    @SuppressWarnings("unchecked")
    public void replace(ILoggerFactory factory, Logger logger) throws ReflectiveOperationException {
      Field loggers = factory.getClass().getDeclaredField("loggerMap");
      if (loggers.trySetAccessible()) {
        ((Map<String, Logger>) loggers.get(factory)).put(logger.getName(), logger);
      }
    }
  }

  /** Logback, whose SLF4J loggers are its own. */
  record Logback(ILoggerFactory context) implements LogBackend {
    @Override
    public boolean hasLevel(String logger) throws ReflectiveOperationException {
      return type("Logger").getMethod("getLevel").invoke(context.getLogger(logger)) != null;
    }

    @Override
    public void setLevel(String logger, Level level) throws ReflectiveOperationException {
      Class<?> levels = type("Level");
      type("Logger").getMethod("setLevel", levels)
          .invoke(context.getLogger(logger), levels.getField(level.name()).get(null));
    }

    private Class<?> type(String name) throws ClassNotFoundException {
      return context.getClass().getClassLoader().loadClass("ch.qos.logback.classic." + name);
    }
  }

  /** Log4j 2 with log4j-core. A logger that its configuration names counts as having a level. */
  record Log4j(ClassLoader loader) implements LogBackend {
    @Override
    public boolean hasLevel(String logger) throws ReflectiveOperationException {
      Class<?> contexts = type("core.LoggerContext");
      Object context = contexts.getMethod("getContext", boolean.class).invoke(null, false);
      Object configuration = contexts.getMethod("getConfiguration").invoke(context);
      return ((Map<?, ?>) type("core.config.Configuration").getMethod("getLoggers").invoke(configuration))
          .containsKey(logger);
    }

    @Override
    public void setLevel(String logger, Level level) throws ReflectiveOperationException {
      Class<?> levels = type("Level");
      type("core.config.Configurator").getMethod("setLevel", String.class, levels)
          .invoke(null, logger, levels.getField(level.name()).get(null));
    }

    private Class<?> type(String name) throws ClassNotFoundException {
      return loader.loadClass("org.apache.logging.log4j." + name);
    }
  }

  /** java.util.logging. */
  record JavaLogging() implements LogBackend {
    /** The JVM may discard a logger without references, and its level with it. */
    private static final List<java.util.logging.Logger> KEPT = new ArrayList<>();

    @Override
    public boolean hasLevel(String logger) {
      return java.util.logging.Logger.getLogger(logger).getLevel() != null;
    }

    @Override
    public void setLevel(String logger, Level level) {
      java.util.logging.Logger kept = java.util.logging.Logger.getLogger(logger);
      kept.setLevel(switch (level) {
        case ERROR -> java.util.logging.Level.SEVERE;
        case WARN -> java.util.logging.Level.WARNING;
        default -> java.util.logging.Level.INFO;
      });
      if (!KEPT.contains(kept)) {
        KEPT.add(kept);
      }
    }
  }
}
