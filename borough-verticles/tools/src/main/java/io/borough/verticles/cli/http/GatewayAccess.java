package io.borough.verticles.cli.http;

import io.borough.error.BoroughException;
import io.borough.impl.file.TextFiles;
import io.borough.impl.options.OptionValues;
import io.borough.impl.security.MemoryKeyStore;
import io.borough.impl.security.PemFile;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The flags, and the environment variables in their place, by which a command gets access to a gateway.
 *
 * <p>No flag takes a token: every user of the machine can see the flags of a process.
 */
public final class GatewayAccess {
  @Option(names = "--ca", paramLabel = "FILE", description = {
    "PEM file of the CA certificates that verify the gateway; by default BOROUGH_CA, or else those that Java trusts."
  })
  private String ca;

  @Option(names = "--cert", paramLabel = "FILE",
      description = "PEM file of the client certificate for mutual TLS; by default BOROUGH_CERT.")
  private String cert;

  @Option(names = "--key", paramLabel = "FILE",
      description = "PEM file of that certificate's private key; by default BOROUGH_KEY.")
  private String key;

  @Option(names = "--token-file", paramLabel = "FILE", description = {
    "File that contains only the token; by default BOROUGH_TOKEN_FILE. Without a file the token is in "
        + Console.TOKEN_VARIABLE + "."
  })
  private String tokenFile;

  /** Returns the token to send; null for none. */
  public String token(Console console) throws CommandException {
    if (tokenFile == null) {
      String token = console.environment().getOrDefault(Console.TOKEN_VARIABLE, "").strip();
      return token.isEmpty() ? null : token;
    }
    List<String> lines = TextFiles.decodeAscii(read("--token-file", tokenFile)).lines().map(String::strip)
        .filter(line -> !line.isEmpty()).toList();
    if (lines.size() > 1) { // a single line is the token, also when it begins like a comment
      lines = lines.stream().filter(line -> !line.startsWith("#")).toList();
    }
    if (lines.size() != 1 || !lines.get(0).matches("[\\x21-\\x7e]+")) { // the message must not show what the file has
      throw new CommandException(ExitCodes.FAILED, "--token-file: " + tokenFile
          + (String.join("", lines).indexOf(0) >= 0 ? ": " + TextFiles.HAS_ZEROS : " has no token, or more than one"));
    }
    return lines.get(0);
  }

  /** Returns the options of a client with these certificates. */
  public HttpClientOptions clientOptions(GatewayClient.Address address) throws CommandException {
    HttpClientOptions options = new HttpClientOptions();
    if (!address.secure()) {
      return options; // the environment may have certificates for other gateways
    }
    options.setSsl(true);
    if ((cert == null) != (key == null)) {
      throw new CommandException(ExitCodes.FAILED, "--cert and --key: give both or none");
    }
    try {
      if (ca != null) {
        options.setTrustOptions(TrustOptions.wrap(MemoryKeyStore.ofTrusted(pem("--ca", ca)).trustManager()));
      }
      if (cert != null) {
        MemoryKeyStore own = MemoryKeyStore.ofKey("own", pem("--cert", cert), pem("--key", key));
        options.setKeyCertOptions(KeyCertOptions.wrap(own.keyManager()));
      }
    } catch (BoroughException | IllegalArgumentException e) {
      throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
    }
    return options;
  }

  private static PemFile pem(String flag, String file) {
    return PemFile.read(flag, OptionValues.path(flag, file));
  }

  private static byte[] read(String flag, String file) throws CommandException {
    try {
      return TextFiles.read(Path.of(OptionValues.path(flag, file)));
    } catch (IllegalArgumentException e) {
      throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
    } catch (IOException e) {
      throw new CommandException(ExitCodes.FAILED, flag + ": " + file + " cannot be read: " + e, e);
    }
  }
}
