package io.borough.impl.options;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The checks of setters. Each message begins with the name of the option, for which operators search. */
public final class Checks {
  public static final int KIB = 1_024;
  public static final int MIB = 1_024 * KIB;
  public static final long GIB = 1_024L * MIB;

  private static final String INSTEAD_OF_A_VARIABLE =
      ": write the value itself, or give it to 'borough node' in the option's BOROUGH_ variable";

  private static final Pattern CLUSTER_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[0-9A-Fa-f:.]{2,45}]|[\\p{L}\\p{N}._~-]{1,255}):([0-9]{1,5})");
  private static final Pattern HOST_WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):[0-9]*");
  private static final Pattern HTTP_HOST =
      Pattern.compile("\\*|(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]{1,253})(?::([0-9]{1,5}))?");

  private static final Pattern ORIGIN =
      Pattern.compile("https?://(\\[[0-9a-f:.]+]|[a-z0-9._-]{1,253})(:[0-9]{1,5})?");

  /** What shells, Kubernetes and templates replace. */
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\{[A-Za-z_][^}]*}|\\$\\([A-Za-z_]\\w*\\)|\\{\\{.*}}|^\\$[A-Z_]{2,}(?=[/.]|$)");

  private Checks() {}

  /** Returns a part of the largest heap of this JVM, within bounds: the default of a size. */
  public static long ofHeap(int share, long least, long most) {
    return Math.max(least, Math.min(most, Runtime.getRuntime().maxMemory() / share));
  }

  public static long inRange(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(name + ": " + value + " is not within " + least + " to " + most);
    }
    return value;
  }

  public static int inRange(String name, int value, int least, int most) {
    return (int) inRange(name, (long) value, least, most);
  }

  public static String length(String name, String value, int least, int most) {
    Objects.requireNonNull(value, name);
    if (value.length() < least || value.length() > most) {
      throw new IllegalArgumentException(
          name + ": has " + value.length() + " characters, not " + least + " to " + most);
    }
    return value;
  }

  /** Refuses a text with an unexpanded variable. */
  public static String noVariable(String name, String value) {
    Matcher variable = VARIABLE.matcher(value);
    if (variable.find()) {
      throw new IllegalArgumentException(name + ": " + variable.group() + " is not replaced" + INSTEAD_OF_A_VARIABLE);
    }
    return value;
  }

  /** Returns a secret without the blanks around it, which no HTTP header can carry. A refusal does not show it. */
  public static String secret(String name, String value, int most) {
    String secret = length(name, value, 0, most).strip();
    that(value.isEmpty() || !secret.isEmpty(), name + ": has only blanks");
    that(!VARIABLE.matcher(secret).matches(), // a random secret may contain what looks like one
        name + ": is the name of a variable, which is not replaced" + INSTEAD_OF_A_VARIABLE);
    return secret;
  }

  public static String origin(String name, String origin) {
    length(name, origin, 1, 300);
    that(ORIGIN.matcher(origin).matches(), name + ": \"" + origin
        + "\" is not an origin as browsers send it: http:// or https://, a host in lower case, and perhaps a port");
    return origin;
  }

  public static String clusterName(String name, String clusterName) {
    Objects.requireNonNull(clusterName, name);
    that(CLUSTER_NAME.matcher(clusterName).matches(),
        name + ": \"" + clusterName + "\" is not 1 to 64 of A-Z a-z 0-9 . _ -");
    return clusterName;
  }

  public static String hostAndPort(String name, String address) {
    Objects.requireNonNull(address, name);
    var parts = HOST_AND_PORT.matcher(address);
    if (!parts.matches()) {
      throw new IllegalArgumentException(name + ": \"" + address + "\" is not host:port"
          + (address.matches("[0-9A-Fa-f]*:[0-9A-Fa-f]*:.*") ? "; an IPv6 address needs brackets: [::1]:7001" : ""));
    }
    inRange(name, Integer.parseInt(parts.group(2)), 1, 65_535);
    return address;
  }

  public static String hostOrNone(String name, String host) {
    return host != null && host.isEmpty() ? host : host(name, host);
  }

  public static String host(String name, String host) {
    noVariable(name, length(name, host, 1, 255));
    that(host.chars().noneMatch(Character::isWhitespace), name + ": \"" + host + "\" is not a name or an address");
    that(!HOST_WITH_PORT.matcher(host).matches(),
        name + ": \"" + host + "\" names a port, which has an option of its own");
    return host;
  }

  public static String httpHost(String name, String host) {
    Objects.requireNonNull(host, name);
    var parts = HTTP_HOST.matcher(host);
    that(parts.matches(), name + ": \"" + host + "\" is not a host, host:port or *");
    if (parts.group(2) != null) {
      inRange(name, Integer.parseInt(parts.group(2)), 1, 65_535);
    }
    return host;
  }

  public static void that(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
