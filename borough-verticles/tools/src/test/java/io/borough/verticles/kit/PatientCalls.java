package io.borough.verticles.kit;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Lengthens the deadline of calls in code that a test cannot change, such as an example or a release's program. */
public final class PatientCalls {
  /** A deadline that a busy machine does not miss. */
  public static final long TIMEOUT_MS = 60_000;

  private PatientCalls() {}

  /** Returns the node, whose requests and calls of services have {@link #TIMEOUT_MS} unless they name options. */
  public static Borough of(Borough node) {
    RequestOptions patient = new RequestOptions().setTimeoutMs(TIMEOUT_MS);
    return (Borough) Proxy.newProxyInstance(Borough.class.getClassLoader(), new Class<?>[] {Borough.class},
        (proxy, method, arguments) -> {
          if (method.getName().equals("request") && arguments.length == 2) {
            return node.request((String) arguments[0], (Payload) arguments[1], patient);
          } else if (method.getName().equals("service") && arguments.length == 2) {
            return node.service((Class<?>) arguments[0], (String) arguments[1], patient);
          }
          try {
            return method.invoke(node, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }
}
