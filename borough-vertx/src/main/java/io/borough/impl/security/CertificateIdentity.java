package io.borough.impl.security;

import io.netty.util.NetUtil;
import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Who the holder of a certificate is in a cluster.
 *
 * <p>A certificate says it by a subject alternative name of the kind URI: {@code borough://CLUSTER/node/NAME} or {@code
 * borough://CLUSTER/client/NAME}. Of a certificate without such a URI the DNS names, and the common name, decide: its
 * holder is a node if one of them matches a pattern of {@code security.nodeNames}, otherwise a client.
 *
 * <p>This class reads names only. Whether the certificate is genuine is for {@link NodeCertificates} to say.
 *
 * @param isNode whether the holder may be a data node; otherwise it is a client
 * @param name the name in the URI; without one, the DNS name or common name that matched, or the first; may be empty
 * @param hosts the DNS names and IP addresses at which the holder may be
 * @param lineNames the names by which the tokens file can mean it: a client's name in the URI; without a URI, all DNS
 *     names and common names
 */
public record CertificateIdentity(boolean isNode, String name, List<String> hosts, List<String> lineNames) {
  private static final String SCHEME = "borough";
  private static final int DNS_NAME = 2; // kinds of subject alternative names, by RFC 5280
  private static final int URI_NAME = 6;
  private static final int IP_ADDRESS = 7;

  /** Copies the lists. */
  public CertificateIdentity {
    hosts = List.copyOf(hosts);
    lineNames = List.copyOf(lineNames);
  }

  /** Creates the identity that a URI gives. */
  public CertificateIdentity(boolean isNode, String name, List<String> hosts) {
    this(isNode, name, hosts, isNode ? List.of() : List.of(name));
  }

  /**
   * Returns who a certificate's holder is.
   *
   * @param clusterName the cluster's name
   * @param nodeNames patterns of DNS names and common names, in which {@code *} stands for any characters
   * @throws CertificateException when the certificate names other clusters only, or cannot be read; the message says
   *     which
   */
  public static CertificateIdentity of(X509Certificate certificate, String clusterName, List<String> nodeNames)
      throws CertificateException {
    List<String> hosts = new ArrayList<>(names(certificate, DNS_NAME));
    List<String> plainNames = new ArrayList<>(hosts);
    hosts.addAll(names(certificate, IP_ADDRESS));
    String foreign = null;
    for (String text : names(certificate, URI_NAME)) {
      if (text.regionMatches(true, 0, SCHEME + ":", 0, SCHEME.length() + 1)) {
        String[] path = path(text);
        if (path[0].equals(clusterName)) {
          return new CertificateIdentity(path[1].equals("node"), path[2], hosts);
        }
        foreign = path[0];
      }
    }
    if (foreign != null) {
      throw new CertificateException("it is of cluster " + foreign + ", not " + clusterName);
    }
    plainNames.addAll(commonNames(certificate));
    if (plainNames.isEmpty()) {
      plainNames.add("");
    }
    for (String name : plainNames) {
      if (nodeNames.stream().anyMatch(pattern -> matches(pattern, name))) {
        return new CertificateIdentity(true, name, hosts, plainNames);
      }
    }
    return new CertificateIdentity(false, plainNames.get(0), hosts, plainNames);
  }

  /** Returns the URI that says who a certificate's holder is. */
  public static String uri(String clusterName, boolean isNode, String name) {
    return SCHEME + "://" + clusterName + (isNode ? "/node/" : "/client/") + name;
  }

  /** Returns the cluster, the word "node" or "client", and the name in a URI. */
  private static String[] path(String text) throws CertificateException {
    try {
      URI uri = URI.create(text);
      String[] parts = String.valueOf(uri.getRawPath()).split("/", -1);
      if (uri.getRawAuthority() != null && parts.length == 3 && !parts[2].isEmpty()
          && (parts[1].equals("node") || parts[1].equals("client"))) {
        return new String[] {uri.getRawAuthority(), parts[1], parts[2]};
      }
    } catch (IllegalArgumentException e) {
      throw new CertificateException("its name " + text + " is no URI", e);
    }
    throw new CertificateException("its name " + text + " is not " + SCHEME + "://CLUSTER/node/NAME or /client/NAME");
  }

  private static List<String> names(X509Certificate certificate, int kind) throws CertificateException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return all == null ? List.of() : all.stream()
        .filter(each -> each.get(0).equals(kind) && each.get(1) instanceof String)
        .map(each -> (String) each.get(1)).toList();
  }

  private static List<String> commonNames(X509Certificate certificate) throws CertificateException {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().stream()
          .filter(each -> each.getType().equalsIgnoreCase("CN")).map(Rdn::getValue).map(String::valueOf).toList();
    } catch (InvalidNameException e) {
      throw new CertificateException("its subject cannot be read: " + e.getMessage(), e);
    }
  }

  private static boolean matches(String pattern, String name) {
    String quoted = Arrays.stream(pattern.split("\\*", -1)).map(Pattern::quote).reduce((a, b) -> a + ".*" + b).get();
    return Pattern.compile(quoted, Pattern.CASE_INSENSITIVE | Pattern.DOTALL).matcher(name).matches();
  }

  /**
   * Returns whether the certificate names a host, as HTTPS compares them: {@code *} stands for the first part of a
   * name.
   *
   * @param host a DNS name or an IP address; is not looked up
   */
  public boolean names(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    String name = host.toLowerCase(Locale.ROOT);
    return hosts.stream().anyMatch(each -> {
      String own = each.toLowerCase(Locale.ROOT);
      byte[] ownAddress = NetUtil.createByteArrayFromIpAddressString(own);
      if (address != null || ownAddress != null) {
        return Arrays.equals(address, ownAddress);
      }
      int dot = name.indexOf('.');
      return own.equals(name) || dot > 0 && own.startsWith("*.") && own.substring(1).equals(name.substring(dot));
    });
  }
}
