package io.borough.impl.bytecode;

/** What has been found in a function. It does not change once {@link CallPath} has returned it. */
public final class Verdict {
  /** What a function passes on where the placeholder belongs. */
  public enum Passed {
    /** The placeholder itself. */
    RESULT,
    /** What {@code Boolean.TRUE.equals} makes of the placeholder, so a null result stands for false. */
    RESULT_OR_FALSE,
    /** A value that does not depend on the placeholder. */
    OWN_VALUE
  }

  private String fault;
  private String doubt;
  Passed passed = Passed.RESULT;
  boolean holdsForClass;

  Verdict() {}

  /** {@return what the function does that cannot have its meaning, and where; or null} */
  public String fault() {
    return fault;
  }

  /** {@return why the function cannot be checked, and where; or null} */
  public String doubt() {
    return doubt;
  }

  /** {@return what the function passes on} */
  public Passed passed() {
    return passed;
  }

  /** {@return whether every call of every function of this class has this verdict} */
  public boolean holdsForClass() {
    return holdsForClass;
  }

  boolean isClean() {
    return fault == null && doubt == null;
  }

  void addFault(String what, String place) {
    fault = fault != null ? fault : what + " (" + place + ")";
  }

  void addDoubt(String what, String place) {
    doubt = doubt != null ? doubt : what + " (" + place + ")";
  }

  void reduceFaultToDoubt() {
    doubt = fault != null ? "its line has several calls, and with one it " + fault : doubt;
    fault = null;
    passed = passed == Passed.OWN_VALUE ? Passed.RESULT : passed;
  }
}
