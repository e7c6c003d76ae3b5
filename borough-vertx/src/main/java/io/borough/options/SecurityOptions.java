package io.borough.options;

import io.borough.impl.options.Checks;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The options of access: who may join, read and write.
 *
 * <p>The three paths name PEM files and are set all or none: with them, Raft and the messages between nodes demand
 * a certificate of both ends that is signed by a trusted one. The port of Hazelcast demands none, and carries no data.
 * A data node refuses to start, and touches no folder, when a node with the same files would not accept its
 * certificate, or when its data would cross an event bus without such protection.
 */
public final class SecurityOptions extends AbstractOptions<SecurityOptions> {
  /** None: the gateway binds the loopback address by default. */
  public static final String DEFAULT_HTTP_TOKEN = "";

  /** None: the gateway binds the loopback address by default. */
  public static final String DEFAULT_TOKENS_PATH = "";

  /** None: tokens of an identity provider are not accepted. */
  public static final String DEFAULT_JWT_KEYS = "";

  /** "borough": a token that a provider has made for another service opens nothing here. */
  public static final String DEFAULT_JWT_AUDIENCE = "borough";

  /** None, as there are no keys. */
  public static final String DEFAULT_JWT_ISSUER = "";

  /** True: who has certificates wants no tokens and values to pass in plain text. */
  public static final boolean DEFAULT_HTTP_TLS = true;

  /** None: a first try needs no certificates. */
  public static final String DEFAULT_CERT_PATH = "";

  /** None: a first try needs no certificates. */
  public static final String DEFAULT_KEY_PATH = "";

  /** None: a first try needs no certificates. */
  public static final String DEFAULT_TRUST_PATH = "";

  /** None: an authority may also sign certificates for others than nodes. */
  public static final List<String> DEFAULT_NODE_NAMES = List.of();

  /** Without certificates a node is reached from its own machine only. */
  public static final boolean DEFAULT_INSECURE = false;

  private static final OptionSchema SCHEMA = new OptionSchema();
  private static final Option<String> HTTP_TOKEN = SCHEMA.secret("httpToken", DEFAULT_HTTP_TOKEN, 4_096);
  private static final Option<String> TOKENS_PATH = SCHEMA.path("tokensPath", DEFAULT_TOKENS_PATH, 0, 4_096);
  private static final Option<String> JWT_KEYS = SCHEMA.path("jwtKeys", DEFAULT_JWT_KEYS, 0, 4_096);
  private static final Option<String> JWT_AUDIENCE = SCHEMA.text("jwtAudience", DEFAULT_JWT_AUDIENCE, 0, 4_096);
  private static final Option<String> JWT_ISSUER = SCHEMA.text("jwtIssuer", DEFAULT_JWT_ISSUER, 0, 4_096);
  private static final Option<Boolean> HTTP_TLS = SCHEMA.flag("httpTls", DEFAULT_HTTP_TLS);
  private static final Option<String> CERT_PATH = SCHEMA.path("certPath", DEFAULT_CERT_PATH, 0, 4_096);
  private static final Option<String> KEY_PATH = SCHEMA.path("keyPath", DEFAULT_KEY_PATH, 0, 4_096);
  private static final Option<String> TRUST_PATH = SCHEMA.path("trustPath", DEFAULT_TRUST_PATH, 0, 4_096);
  private static final Option<List<String>> NODE_NAMES =
      SCHEMA.texts("nodeNames", DEFAULT_NODE_NAMES, 1_024,
          name -> Checks.noVariable("nodeNames", Checks.length("nodeNames", name, 1, 255)));

  private static final Option<Boolean> INSECURE = SCHEMA.flag("insecure", DEFAULT_INSECURE);

  /** Makes the default options. */
  public SecurityOptions() {
    super(SCHEMA);
  }

  /**
   * Copies options.
   *
   * @param other what to copy
   */
  public SecurityOptions(SecurityOptions other) {
    super(other);
  }

  /**
   * Reads options from JSON; a field that is left out or null keeps its default.
   *
   * @param json an object as {@link #toJson()} makes
   * @throws IllegalArgumentException when a field is unknown, of another type or out of range; the message names it
   */
  public SecurityOptions(JsonObject json) {
    super(SCHEMA, json);
  }

  /**
   * {@return the token that the gateway accepts for everything; a secret text; empty for none; never null}
   */
  public String getHttpToken() {
    return get(HTTP_TOKEN);
  }

  /**
   * Sets a token that the gateway accepts for everything. Clients send it as {@code Authorization: Bearer}.
   *
   * @param httpToken a secret text; empty for none
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setHttpToken(String httpToken) {
    return set(HTTP_TOKEN, httpToken);
  }

  /** {@return the file of the tokens that the gateway accepts; a path; empty for none; never null} */
  public String getTokensPath() {
    return get(TOKENS_PATH);
  }

  /**
   * Sets the file of the tokens that the gateway accepts, each with its roles and partitions. {@code borough token new}
   * writes its lines. A change of the file counts after two seconds, without a restart. A certificate whose line limits
   * it can use only the gateway.
   *
   * @param tokensPath a path; empty for none
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setTokensPath(String tokensPath) {
    return set(TOKENS_PATH, tokensPath);
  }

  /** {@return where the keys of JSON web tokens are; a path or an address with https; empty for none; never null} */
  public String getJwtKeys() {
    return get(JWT_KEYS);
  }

  /**
   * Sets where the keys are by which the gateway checks JSON web tokens: a JSON Web Key Set. A changed file counts
   * after two seconds; an address is asked every five minutes, and for a token with an unknown key id at most once in
   * ten seconds.
   *
   * @param jwtKeys a path or an address that begins with {@code https://}; empty to accept no such tokens
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setJwtKeys(String jwtKeys) {
    return set(JWT_KEYS, jwtKeys);
  }

  /** {@return what the claim {@code aud} of JSON web tokens must have; empty for anything; never null} */
  public String getJwtAudience() {
    return get(JWT_AUDIENCE);
  }

  /**
   * Sets what the claim {@code aud} of JSON web tokens must have.
   *
   * @param jwtAudience a text; empty for anything
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setJwtAudience(String jwtAudience) {
    return set(JWT_AUDIENCE, jwtAudience);
  }

  /** {@return what the claim {@code iss} of JSON web tokens must be; empty without keys; never null} */
  public String getJwtIssuer() {
    return get(JWT_ISSUER);
  }

  /**
   * Sets what the claim {@code iss} of JSON web tokens must be. A provider may sign for many issuers with one key.
   *
   * @param jwtIssuer a text; set it together with {@code jwtKeys}
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setJwtIssuer(String jwtIssuer) {
    return set(JWT_ISSUER, jwtIssuer);
  }

  /** {@return whether the gateway uses the certificates, if there are any, to speak HTTPS} */
  public boolean isHttpTls() {
    return get(HTTP_TLS);
  }

  /**
   * Sets whether the gateway speaks HTTPS, and HTTP/2, with the certificates. Everybody then needs a token or a client
   * certificate there. Without certificates the gateway speaks plain HTTP in any case.
   *
   * @param httpTls false for plain HTTP, for example behind a proxy on the same machine
   * @return this
   */
  public SecurityOptions setHttpTls(boolean httpTls) {
    return set(HTTP_TLS, httpTls);
  }

  /**
   * {@return the file of this node's certificate, with the intermediate certificates up to a trusted one; a path; empty
   * for none; never null}
   */
  public String getCertPath() {
    return get(CERT_PATH);
  }

  /**
   * Sets the file of this node's certificate, with the intermediate certificates up to a trusted one.
   *
   * @param certPath a path; empty for none
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setCertPath(String certPath) {
    return set(CERT_PATH, certPath);
  }

  /** {@return the file of this node's private key; a path; empty for none; never null} */
  public String getKeyPath() {
    return get(KEY_PATH);
  }

  /**
   * Sets the file of this node's private key: in PKCS#8, PKCS#1 or SEC1, and not encrypted.
   *
   * @param keyPath a path; empty for none
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setKeyPath(String keyPath) {
    return set(KEY_PATH, keyPath);
  }

  /** {@return the file of the trusted certificates, which sign those of nodes; a path; empty for none; never null} */
  public String getTrustPath() {
    return get(TRUST_PATH);
  }

  /**
   * Sets the file of the trusted certificates, which sign those of nodes.
   *
   * @param trustPath a path; empty for none
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 4,096 characters
   */
  public SecurityOptions setTrustPath(String trustPath) {
    return set(TRUST_PATH, trustPath);
  }

  /**
   * {@return the names whose certificates are those of nodes; patterns as {@link #setNodeNames} takes them; an
   * unchangeable list}
   */
  public List<String> getNodeNames() {
    return get(NODE_NAMES);
  }

  /**
   * Sets whose certificates are those of nodes, and not of clients, among the certificates that do not say it
   * themselves. Clients may read and write data; only nodes may hold it and change the cluster.
   *
   * <p>A certificate says it itself by a subject alternative name of the kind URI: {@code borough://CLUSTER/node/NAME}
   * or {@code borough://CLUSTER/client/NAME}, with the {@code clusterName}. Such a certificate needs no entry here.
   *
   * @param nodeNames up to 1,024 patterns of DNS names and common names, in which {@code *} stands for any characters;
   *     none by default, so that every such certificate is a client's; copied
   * @return this
   * @throws IllegalArgumentException when a pattern has not 1 to 255 characters or there are too many
   */
  public SecurityOptions setNodeNames(List<String> nodeNames) {
    return set(NODE_NAMES, nodeNames);
  }

  /** {@return whether a node without certificates may bind an address that other machines reach} */
  public boolean isInsecure() {
    return get(INSECURE);
  }

  /**
   * Sets whether a node without certificates may bind an address that other machines reach. Whoever reaches its ports
   * then reads and writes everything, and can end the node: only for a network that nobody else reaches.
   *
   * @param insecure false by default: such a node does not start
   * @return this
   */
  public SecurityOptions setInsecure(boolean insecure) {
    return set(INSECURE, insecure);
  }
}
