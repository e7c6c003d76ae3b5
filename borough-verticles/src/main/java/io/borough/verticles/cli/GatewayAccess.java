package io.borough.verticles.cli;

import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/**
 * The flags, and the environment variables in their place, by which a command gets access to a gateway.
 *
 * <p>No flag takes a token: every user of the machine can see the flags of a process.
 */
final class GatewayAccess {
  private static final String TOKEN_VARIABLE = "BOROUGH_TOKEN";

  @Option(names = "--ca", paramLabel = "FILE", description = {
    "PEM file of the certificates that sign the gateway's; by default BOROUGH_CA, or else those that Java trusts."
  })
  private String ca;

  @Option(names = "--cert", paramLabel = "FILE",
      description = "PEM file of the certificate to show to the gateway; by default BOROUGH_CERT.")
  private String cert;

  @Option(names = "--key", paramLabel = "FILE",
      description = "PEM file of that certificate's private key (PKCS#8); by default BOROUGH_KEY.")
  private String key;

  @Option(names = "--token-file", paramLabel = "FILE", description = {
    "File that has the token and nothing else; by default BOROUGH_TOKEN_FILE. Without a file the token is in "
        + TOKEN_VARIABLE + "."
  })
  private String tokenFile;

  /** Returns the token to send; null for none. */
  String token(Console console) throws CommandException {
    String file = valueOf(console, tokenFile, "BOROUGH_TOKEN_FILE");
    if (file == null) {
      return console.environment().get(TOKEN_VARIABLE);
    }
    String token;
    try {
      token = Files.readString(Path.of(file)).strip();
    } catch (IOException | RuntimeException e) {
      throw refused("--token-file", file, e);
    }
    if (!token.matches("[\\x21-\\x7e]+")) { // the message must not show what the file has
      throw new CommandException(ExitCodes.FAILED, "--token-file: " + file + " has no token, or more than one");
    }
    return token;
  }

  /** Returns the options of a client with these certificates. */
  HttpClientOptions clientOptions(Console console, GatewayClient.Address address) throws CommandException {
    HttpClientOptions options = new HttpClientOptions();
    if (!address.secure()) {
      return options; // the environment may have certificates for other gateways
    }
    options.setSsl(true);
    String trusted = valueOf(console, ca, "BOROUGH_CA");
    if (trusted != null) {
      options.setTrustOptions(new PemTrustOptions().addCertPath(readable("--ca", trusted)));
    }
    String shown = valueOf(console, cert, "BOROUGH_CERT");
    String secret = valueOf(console, key, "BOROUGH_KEY");
    if ((shown == null) != (secret == null)) {
      throw new CommandException(ExitCodes.FAILED, "--cert and --key: give both or none");
    }
    if (shown != null) {
      options.setKeyCertOptions(new PemKeyCertOptions()
          .setCertPath(readable("--cert", shown)).setKeyPath(readable("--key", secret)));
    }
    return options;
  }

  private static String valueOf(Console console, String flag, String variable) {
    return flag != null ? flag : console.environment().get(variable);
  }

  private static String readable(String flag, String file) throws CommandException {
    try (var opened = Files.newInputStream(Path.of(file))) {
      opened.read();
      return Path.of(file).toAbsolutePath().toString(); // Vert.x looks elsewhere for a relative one
    } catch (IOException | RuntimeException e) {
      throw refused(flag, file, e);
    }
  }

  private static CommandException refused(String flag, String file, Exception cause) {
    return new CommandException(ExitCodes.FAILED, flag + ": " + file + " cannot be read: " + cause, cause);
  }
}
