package io.borough.impl.topology;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and a port, as {@code base}, messages and HTTP name them: {@code name:7001}, {@code 10.0.0.1:7001} or {@code
 * [fd00::1]:7001}. Ordered by host as text and then by port.
 *
 * <p>Two spellings of a host are equal: a name is in lower case and without a final dot, an IPv6 address in its
 * shortest form. A name is never equal to its address.
 *
 * @param host a name or an IP address, without brackets
 * @param port {@value #NO_PORT} when the text had none
 */
public record HostAndPort(String host, int port) implements Comparable<HostAndPort> {
  /** Stands for the port that a text does not have. */
  public static final int NO_PORT = -1;

  private static final Pattern TEXT =
      Pattern.compile("(?:\\[([0-9A-Fa-f:.]{2,45})]|([\\p{L}\\p{N}._~-]{1,255}))(?::([0-9]{0,5}))?");
  private static final int MAX_PORT = 65_535;
  private static final Comparator<HostAndPort> ORDER =
      Comparator.comparing(HostAndPort::host).thenComparingInt(HostAndPort::port);

  public HostAndPort {
    if (host.indexOf(':') >= 0 && NetUtil.isValidIpV6Address(host)) {
      host = NetUtil.bytesToIpAddress(NetUtil.createByteArrayFromIpAddressString(host));
    } else {
      host = host.toLowerCase(Locale.ROOT);
      host = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }
  }

  /** Creates the host and port of an IP address. */
  public HostAndPort(InetAddress address, int port) {
    this(NetUtil.toAddressString(address), port);
  }

  /** Returns the host and port of a text, or null when the text is neither {@code host} nor {@code host:port}. */
  public static HostAndPort parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    String address = parts.group(1);
    String digits = parts.group(3);
    int port = digits == null || digits.isEmpty() ? NO_PORT : Integer.parseInt(digits);
    if (port > MAX_PORT || address != null && !NetUtil.isValidIpV6Address(address)) {
      return null;
    }
    return new HostAndPort(address == null ? parts.group(2) : address, port);
  }

  /** Returns whether the host is an IP address and not a name. */
  public boolean isAddress() {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  @Override
  public int compareTo(HostAndPort other) {
    return ORDER.compare(this, other);
  }

  /** Returns the text that {@link #parse} reads, with brackets around an IPv6 address. */
  @Override
  public String toString() {
    String name = host.indexOf(':') < 0 ? host : "[" + host + "]";
    return port == NO_PORT ? name : name + ":" + port;
  }
}
