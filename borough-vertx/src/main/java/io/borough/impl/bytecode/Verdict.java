package io.borough.impl.bytecode;

/** What has been found in a function. It does not change once {@link CallPath} has returned it. */
public final class Verdict {
  private String fault;
  private String doubt;
  boolean ignoresResult;
  boolean holdsForClass;

  Verdict() {}

  /** {@return what the function does that cannot have its meaning, and where; or null} */
  public String fault() {
    return fault;
  }

  /** {@return what the function does that may not have its meaning, and where; or null} */
  public String doubt() {
    return doubt;
  }

  /** {@return whether the function passes on a value of its own in the place of the placeholder} */
  public boolean ignoresResult() {
    return ignoresResult;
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
    doubt = fault != null ? fault : doubt;
    fault = null;
    ignoresResult = false;
  }
}
