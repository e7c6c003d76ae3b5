package io.borough.verticles.logging;

import org.slf4j.ILoggerFactory;
import org.slf4j.simple.SimpleServiceProvider;

/** A provider of SLF4J that Borough does not know. Its loggers are those of slf4j-simple. */
public final class UnknownBackend extends SimpleServiceProvider {
  @Override
  public ILoggerFactory getLoggerFactory() {
    return super.getLoggerFactory()::getLogger;
  }
}
