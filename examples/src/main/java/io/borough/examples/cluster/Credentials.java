package io.borough.examples.cluster;

import io.borough.options.SecurityOptions;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What lets nodes and clients into a cluster: nothing, or certificates and a token, which the borough command makes as
 * it would for an operator.
 *
 * @param folder has a folder for each certificate; null for a cluster that lets everybody in
 * @param token what the gateways are shown; null for none
 */
record Credentials(Path folder, String token) {
  /** Lets everybody in. */
  static final Credentials NONE = new Credentials(null, null);

  private static final String CLIENT = "client";
  private static final String TOKENS = "tokens";

  /**
   * Makes an authority, certificates for the nodes and the client, and a token.
   *
   * @param folder a folder that does not exist yet
   */
  static Credentials make(NodeCommand command, Path folder, List<String> nodes) {
    String authority = folder.resolve("authority").toString();
    run(command, "ca", "init", "--ca", authority);
    for (String node : nodes) {
      run(command, "ca", "issue", "--ca", authority, "--name", node, "--to", folder.resolve(node).toString());
    }
    run(command, "ca", "issue", "--ca", authority, "--name", CLIENT, "--client",
        "--to", folder.resolve(CLIENT).toString());
    String token = run(command, "token", "new", "--file", folder.resolve(TOKENS).toString(), "--name", CLIENT,
        "--role", "writer");
    return new Credentials(folder, token);
  }

  /**
   * Makes a token with every role, and returns the lines that tell a user how to sign in with it. The token is written
   * to a file in the temporary folder, which only its owner can read, because the output may end in a build's log.
   */
  List<String> signIn(NodeCommand command) {
    if (folder == null) {
      return List.of();
    }
    String all = run(command, "token", "new", "--file", folder.resolve(TOKENS).toString(), "--name", "console",
        "--role", "reader,writer,caller,monitor,operator");
    try {
      return List.of(
          "Sign in with the token that this command prints: cat "
              + Files.writeString(folder.resolve("console-token"), all + "\n"),
          "The browser warns of the certificate: its authority is the demo's own, " + file("ca.pem"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the scheme of the gateways' addresses. */
  String scheme() {
    return folder == null ? "http" : "https";
  }

  /** Runs a subcommand and returns what it prints. */
  private static String run(NodeCommand command, String... arguments) {
    try {
      Process process = new ProcessBuilder(command.other(arguments))
          .redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.waitFor() != 0) {
        throw new IllegalStateException("borough " + arguments[0] + " " + arguments[1] + " has failed");
      }
      return printed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the flags of {@code borough node} for a node. */
  List<String> flags(String node) {
    return folder == null ? List.of() : List.of(
        "--certificates", folder.resolve(node).toString(), "--tokens", folder.resolve(TOKENS).toString());
  }

  /** Returns the options of the CLIENT node. */
  SecurityOptions client() {
    return new SecurityOptions().setCertPath(file("cert.pem")).setKeyPath(file("key.pem")).setTrustPath(file("ca.pem"));
  }

  /** Configures an HTTP client for the gateways. It shows no certificate, but the token. */
  HttpClientOptions http(HttpClientOptions options) {
    return folder == null ? options
        : options.setSsl(true).setTrustOptions(new PemTrustOptions().addCertPath(file("ca.pem")));
  }

  private String file(String name) {
    return folder.resolve(CLIENT).resolve(name).toString();
  }
}
