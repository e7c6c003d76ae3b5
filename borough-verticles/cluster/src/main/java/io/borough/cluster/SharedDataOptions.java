package io.borough.cluster;

import io.borough.error.ErrorCode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The settings of {@link BoroughSharedData}. They are copied on receipt. A setter refuses a wrong value with {@link
 * io.borough.error.RejectedException} {@code INVALID_OPTION}.
 */
public final class SharedDataOptions {
  /** The namespace of applications that name none. */
  public static final String DEFAULT_NAMESPACE = "default";

  /** 10 seconds: a holder outlasts an election, and a dead one is replaced soon. */
  public static final Duration DEFAULT_LEASE = Duration.ofSeconds(10);

  /**
   * 15 seconds: time for a last call after an election, and less than a closing Vert.x gives its verticles. It applies
   * only if it is passed to {@link #setStopTimeout}.
   */
  public static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration MAX_STOP_TIMEOUT = Duration.ofDays(1);
  private static final Duration MIN_LEASE = Duration.ofSeconds(1);
  private static final Duration MAX_LEASE = Duration.ofHours(1);
  private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final Pattern PACKAGE =
      Pattern.compile("\\p{javaJavaIdentifierPart}+(\\.\\p{javaJavaIdentifierPart}+)*");

  private final Set<Class<?>> allowedClasses = new LinkedHashSet<>();
  private final Set<String> allowedPackages = new LinkedHashSet<>();
  private final Set<String> removedFields = new LinkedHashSet<>();
  private String namespace = DEFAULT_NAMESPACE;
  private Duration lease = DEFAULT_LEASE;
  private Duration stopTimeout = MAX_STOP_TIMEOUT;

  /** Makes options with the defaults. */
  public SharedDataOptions() {}

  /**
   * Copies options.
   *
   * @param other not null
   */
  public SharedDataOptions(SharedDataOptions other) {
    allowedClasses.addAll(other.allowedClasses);
    allowedPackages.addAll(other.allowedPackages);
    removedFields.addAll(other.removedFields);
    namespace = other.namespace;
    lease = other.lease;
    stopTimeout = other.stopTimeout;
  }

  /** {@return the namespace} */
  public String getNamespace() {
    return namespace;
  }

  /**
   * Sets the namespace. Those who have the same one share their data, in partitions under {@code .shared/NAMESPACE/}.
   *
   * @param namespace 1 to 64 ASCII letters, digits, dots, hyphens and underscores
   * @return this
   */
  public SharedDataOptions setNamespace(String namespace) {
    check(namespace != null && NAMESPACE.matcher(namespace).matches(),
        "namespace must be 1 to 64 ASCII letters, digits, '.', '-' and '_'", namespace);
    this.namespace = namespace;
    return this;
  }

  /** {@return the time for which a holder that has fallen silent keeps its lock, singleton or membership} */
  public Duration getLease() {
    return lease;
  }

  /**
   * Sets the time for which a holder that has fallen silent keeps its lock, singleton or membership.
   *
   * @param lease from a second to an hour
   * @return this
   */
  public SharedDataOptions setLease(Duration lease) {
    check(lease != null && lease.compareTo(MIN_LEASE) >= 0 && lease.compareTo(MAX_LEASE) <= 0,
        "lease must be from a second to an hour", lease);
    this.lease = lease;
    return this;
  }

  /** {@return how long a singleton that is withdrawn may take to stop} */
  public Duration getStopTimeout() {
    return stopTimeout;
  }

  /**
   * Sets how long a singleton that is withdrawn may take to stop. Then its timers, consumers, servers and clients are
   * closed, another node takes over, and a {@link BoroughSharedData#close()} that waits for it fails.
   *
   * @param stopTimeout from 100 milliseconds to a day, which applies unless another is set
   * @return this
   */
  public SharedDataOptions setStopTimeout(Duration stopTimeout) {
    check(stopTimeout != null && stopTimeout.compareTo(Duration.ofMillis(100)) >= 0
        && stopTimeout.compareTo(MAX_STOP_TIMEOUT) <= 0, "stopTimeout must be from 100 ms to a day", stopTimeout);
    this.stopTimeout = stopTimeout;
    return this;
  }

  /** {@return a copy of the classes that {@link #allowClass} has added} */
  public Set<Class<?>> getAllowedClasses() {
    return Set.copyOf(allowedClasses);
  }

  /**
   * Lets maps store and instantiate a {@code Serializable} or {@code ClusterSerializable} class, and its serializable
   * superclasses. This allows neither its subclasses nor the classes of its fields.
   *
   * @param type a class whose deserialization is harmless with any bytes; arrays of it are allowed with it
   * @return this
   */
  public SharedDataOptions allowClass(Class<?> type) {
    check(type != null && !type.isArray() && !type.isInterface(), "an allowed class is no array or interface", type);
    allowedClasses.add(type);
    return this;
  }

  /** {@return a copy of the packages that {@link #allowPackage} has added} */
  public Set<String> getAllowedPackages() {
    return Set.copyOf(allowedPackages);
  }

  /**
   * Allows every class of a package and of the packages below it. They are loaded by the context class loader of the
   * thread that creates the shared data.
   *
   * @param name such as {@code com.shop.model}, without a wildcard
   * @return this
   */
  public SharedDataOptions allowPackage(String name) {
    check(name != null && PACKAGE.matcher(name).matches(), "an allowed package has a name like com.shop.model", name);
    allowedPackages.add(name);
    return this;
  }

  /** {@return a copy of the fields that {@link #confirmRemovedField} has added} */
  public Set<String> getRemovedFields() {
    return Set.copyOf(removedFields);
  }

  /**
   * Says that a field of a {@code Serializable} class was removed, and not renamed. Maps otherwise refuse an entry that
   * has this field and lacks a new one.
   *
   * @param name the class's binary name, a dot and the field, such as {@code com.shop.Cart$Line.note}
   * @return this
   */
  public SharedDataOptions confirmRemovedField(String name) {
    check(name != null && name.contains(".") && PACKAGE.matcher(name).matches(),
        "a removed field has a name like com.shop.Cart.note", name);
    removedFields.add(name);
    return this;
  }

  private static void check(boolean valid, String rule, Object given) {
    if (!valid) {
      throw ErrorCode.INVALID_OPTION.failure(rule + ", but got " + given);
    }
  }
}
