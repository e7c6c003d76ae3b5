package io.borough.verticles.access;

import io.borough.impl.file.SettingsJson;
import io.borough.impl.file.TextFiles;
import io.borough.impl.security.CertificateIdentity;
import io.borough.verticles.io.PrivateFiles;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The content of a tokens file: the grants of tokens, of which it has only the hashes, and of client certificates.
 * Immutable.
 *
 * <p>Each line is a JSON object. {@code {"name":"shop","roles":["writer"],"prefixes":["cart/"],"sha256":"9f86…"}} is a
 * token; {@code {"certificate":"shop","roles":["caller"]}} is the client certificate of that name. Empty lines and
 * comments, which begin with {@code #} or {@code //}, have no meaning.
 */
public final class Tokens {
  /** Leak scanners recognize a token by this beginning. */
  private static final String PREFIX = "borough_";

  /** 32 bytes: nobody guesses them, so a plain SHA-256 is enough and costs a request nothing. */
  private static final int TOKEN_BYTES = 32;

  private static final String HTTP_TOKEN = "security.httpToken";
  private static final int MAX_LINES = 10_000;

  /**
   * Makes the keys of the map: how long a look-up takes depends on the first digits that agree, and without knowing
   * these bytes nobody learns from that anything about a hash.
   */
  private static final byte[] SALT = randomBytes();

  private final Map<String, Grant> byHash;
  private final Map<String, Grant> byCertificate;
  private final Set<String> names = new HashSet<>(); // of all grants

  private Tokens(Map<String, Grant> byHash, Map<String, Grant> byCertificate) {
    this.byHash = byHash;
    this.byCertificate = byCertificate;
    byHash.values().forEach(grant -> names.add(grant.name()));
    names.addAll(byCertificate.keySet());
  }

  /** Returns the content of no file, with one token for everything, or with none when the text is empty. */
  static Tokens of(String tokenForEverything) {
    return new Tokens(tokenForEverything.isEmpty() ? Map.of()
        : Map.of(salted(hash(tokenForEverything)), Grant.ofEverything(HTTP_TOKEN)), Map.of());
  }

  /**
   * Adds the grants of a file.
   *
   * @throws IllegalArgumentException when a line is malformed; the message has its number and none of its content
   */
  Tokens with(String file) {
    Map<String, Grant> hashes = new HashMap<>(byHash);
    Map<String, Grant> certificates = new HashMap<>(byCertificate);
    String[] lines = file.lines().map(String::strip).toArray(String[]::new);
    Grant.that(lines.length <= MAX_LINES, "there are more than " + MAX_LINES + " lines");
    for (int i = 0; i < lines.length; i++) {
      if (!lines[i].isEmpty() && !lines[i].startsWith("#") && !lines[i].startsWith("//")) {
        try {
          add(SettingsJson.parse(lines[i].getBytes(StandardCharsets.UTF_8)), hashes, certificates);
        } catch (DecodeException e) {
          throw new IllegalArgumentException("line " + (i + 1) + " is not a JSON object; a grant is one line");
        } catch (IllegalArgumentException | ClassCastException e) {
          throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage());
        }
      }
    }
    return new Tokens(hashes, certificates);
  }

  private static void add(JsonObject line, Map<String, Grant> hashes, Map<String, Grant> certificates) {
    Object name = line.remove("name"); // only the audit log shows it
    Object hash = line.remove("sha256");
    Object certificate = line.remove("certificate");
    if (hash != null) {
      Grant.that(certificate == null, "a line has either sha256 or certificate");
      Grant.that(name instanceof String, "name is missing");
      Grant.that(hash instanceof String text && text.matches("[0-9a-fA-F]{64}"), "sha256 has 64 digits of 0-9 a-f");
      Grant.that(hashes.put(salted(((String) hash).toLowerCase(Locale.ROOT)), Grant.read((String) name, line)) == null,
          "this token has a line already");
    } else {
      Grant.that(certificate instanceof String && name == null, "a line has name and sha256, or certificate");
      Grant.that(certificates.put((String) certificate, Grant.read((String) certificate, line)) == null,
          "this certificate has a line already");
    }
  }

  boolean isEmpty() {
    return byHash.isEmpty() && byCertificate.isEmpty();
  }

  /** Returns the grant of a token, or null. The time that this takes tells nothing about the tokens. */
  Grant ofToken(String token) {
    return byHash.get(salted(hash(token)));
  }

  /** Returns the grants of the lines that name a certificate, in the order of its names. */
  List<Grant> ofCertificate(CertificateIdentity holder) {
    return holder.lineNames().stream().map(byCertificate::get).filter(Objects::nonNull).toList();
  }

  /** Returns the grants of all lines that name certificates. */
  Collection<Grant> ofCertificates() {
    return byCertificate.values();
  }

  /** Returns whether a name is the principal of a line, or that of {@code security.httpToken}. */
  boolean hasName(String name) {
    return names.contains(name) || name.equals(HTTP_TOKEN);
  }

  /** Returns a new token, which nobody has had before. */
  public static String create() {
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(randomBytes());
  }

  private static byte[] randomBytes() {
    byte[] bytes = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  /**
   * Adds a line to a file, which is made private to its user when it does not exist. Blocks on the disk.
   *
   * @throws IllegalArgumentException when the file with this line could not be used
   */
  public static void append(Path file, String line) throws IOException {
    byte[] content = Files.exists(file) ? TextFiles.read(file) : new byte[0];
    String before = TextFiles.decode(content);
    String added = (before.isEmpty() || before.endsWith("\n") ? "" : "\n") + line + "\n";
    of("").with(before + added);
    try (FileChannel channel = PrivateFiles.openFile(file, Set.of(StandardOpenOption.CREATE,
        StandardOpenOption.APPEND))) { // a new file in its place would belong to this user, and not to the node's
      channel.write(ByteBuffer.wrap(added.getBytes(TextFiles.charsetOf(content))));
    }
  }

  /** Returns the line that gives a token its grant; the token cannot be found from it. */
  public static String line(String token, Grant grant) {
    return grant.write(new JsonObject().put("name", grant.name())).put("sha256", hash(token)).encode();
  }

  /** Returns the hash of a token as the file has it: SHA-256 of its UTF-8, in hexadecimal digits. */
  private static String hash(String token) {
    return HexFormat.of().formatHex(sha256().digest(token.getBytes(StandardCharsets.UTF_8)));
  }

  private static String salted(String hash) {
    MessageDigest digest = sha256();
    digest.update(SALT);
    return HexFormat.of().formatHex(digest.digest(hash.getBytes(StandardCharsets.US_ASCII)));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every Java has it
    }
  }
}
