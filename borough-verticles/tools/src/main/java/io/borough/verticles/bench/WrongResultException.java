package io.borough.verticles.bench;

/** An operation has succeeded with a result that cannot be right. That fails the benchmark, and is not counted. */
final class WrongResultException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  WrongResultException(String what) {
    super("a wrong result: " + what);
  }
}
