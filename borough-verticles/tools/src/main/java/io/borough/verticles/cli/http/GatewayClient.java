package io.borough.verticles.cli.http;

import io.borough.error.ErrorCode;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.gateway.syntax.IntendedPath;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * A blocking HTTP client of one node's gateway. It sends raw paths, and sends a request's body while it receives the
 * response.
 *
 * <p>Thread: the thread that created it; the body of a request is sent by a thread of its own.
 */
public final class GatewayClient implements AutoCloseable {
  /** The gateway responds within the deadline and 500 ms; the rest is for the network and a busy machine. */
  private static final long GRACE_MS = 5_000;

  private static final int CONNECT_TIMEOUT_MS = 5_000;
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final Pattern SLASH_OR_DOTS = Pattern.compile("/|^\\.\\.?\\z");
  private static final Pattern URI_SYNTAX = Pattern.compile("[%?#]");

  private final Address address;
  private final String token;
  private final Vertx vertx;
  private final HttpClient client;
  private final Set<String> intactProbes = new HashSet<>();

  /**
   * Creates a client.
   *
   * @param options have the certificates
   * @param token null when the gateway needs none
   */
  GatewayClient(Address address, HttpClientOptions options, String token) {
    this.address = address;
    this.token = token;
    vertx = Vertx.vertx(new VertxOptions() // one connection, and a short start
        .setEventLoopPoolSize(1)
        .setWorkerPoolSize(1)
        .setInternalBlockingPoolSize(1)
        .setFileSystemOptions(
            new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false)));
    client = vertx.createHttpClient(options.setConnectTimeout(CONNECT_TIMEOUT_MS));
  }

  /** Sends a request and waits for the head of the response; the body is received while it is read. */
  public GatewayResponse send(GatewayRequest sent, long timeoutMs) throws CommandException {
    if (sent.uri().hasSegmentWith(SLASH_OR_DOTS)) {
      probe("a/b", ErrorCode.NO_SUCH_ROUTE, timeoutMs);
    }
    if (sent.uri().hasSegmentWith(URI_SYNTAX)) { // most decoding proxies escape these again
      probe("%", ErrorCode.INVALID_ARGUMENT, timeoutMs);
    }
    return exchange(sent, timeoutMs);
  }

  /**
   * Notices a decoding proxy also before a released gateway, which ignores {@link IntendedPath}. Every role may ask for
   * an unknown node, and gets another failure than {@code NOT_FOUND} if its id was decoded on the way.
   */
  private void probe(String nodeId, ErrorCode whenDecoded, long timeoutMs) throws CommandException {
    if (intactProbes.contains(nodeId)) {
      return;
    }
    RequestUri probe = RequestUri.of("/nodes").segment(nodeId.getBytes(StandardCharsets.UTF_8));
    try {
      GatewayResponse response = exchange(GatewayRequest.get(probe), timeoutMs);
      response.body().setMaxSilenceMs(timeoutMs + GRACE_MS);
      String answer = response.text();
      if (answer.contains(whenDecoded.name()) || answer.contains(IntendedPath.CHANGED)) {
        throw new CommandException(ExitCodes.FAILED, IntendedPath.CHANGED);
      } else if (answer.contains(ErrorCode.NOT_FOUND.name())) {
        intactProbes.add(nodeId);
      }
    } catch (IOException e) {
      throw failed("is unreachable: " + reasonOf(e), e);
    }
  }

  private GatewayResponse exchange(GatewayRequest sent, long timeoutMs) throws CommandException {
    RequestOptions options = new RequestOptions()
        .setMethod(sent.method())
        .setHost(address.urlHost())
        .setPort(address.port())
        .setURI(address.prefix() + sent.uri())
        .setHeaders(sent.headers());
    options.putHeader(HttpHeaders.HOST, address.authority());
    options.putHeader(IntendedPath.HEADER, sent.uri().intendedPath());
    if (token != null) {
      options.putHeader(HttpHeaders.AUTHORIZATION, "Bearer " + token);
    }
    HttpClientRequest request = await(client.request(options), timeoutMs);
    request.exceptionHandler(failure -> { }); // the response fails too and reports the failure
    Future<GatewayResponse> response = request.response() // it may arrive before the body is sent
        .map(head -> new GatewayResponse(head.statusCode(), head.headers(), new GatewayResponse.BodyStream(head)));
    Upload upload = new Upload(request, sent.body());
    upload.begin();
    while (true) {
      long sentBefore = upload.sentChunks;
      try {
        return await(response, timeoutMs);
      } catch (CommandException e) {
        if (!(e.getCause() instanceof TimeoutException) || upload.sentChunks == sentBefore) { // a blob may take long
          request.reset(); // frees the connection for a command that tries again
          throw upload.failure == null ? e : upload.failure;
        }
      }
    }
  }

  @Override
  public void close() {
    vertx.close(); // no need to wait: the process ends
  }

  private <T> T await(Future<T> future, long timeoutMs) throws CommandException {
    try {
      return future.await(timeoutMs + GRACE_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw failed("did not respond within " + (timeoutMs + GRACE_MS) + " ms; the request may have been executed", e);
    } catch (Exception e) { // any failure of the future
      throw failed((e instanceof SSLException ? "does not agree on TLS: " : "is unreachable: ") + reasonOf(e), e);
    }
  }

  /** Returns the message of the first cause: that of a TLS failure itself says next to nothing. */
  private static String reasonOf(Throwable failure) {
    Throwable first = failure;
    while (failure instanceof SSLException && first.getCause() != null) {
      first = first.getCause();
    }
    String reason = first.getMessage() == null ? first.toString() : first.getMessage();
    return first instanceof CertPathBuilderException ? reason + "; --ca names the authority that signs its certificate"
        : reason;
  }

  private CommandException failed(String problem, Exception cause) {
    return new CommandException(ExitCodes.FAILED, address + " " + problem, cause);
  }

  /** Sends a body buffer by buffer; each waits until the previous one is written. */
  private static final class Upload {
    private final HttpClientRequest request;
    private final InputStream body;
    private volatile long sentChunks;
    private volatile CommandException failure; // when the body could not be read

    Upload(HttpClientRequest request, InputStream body) {
      this.request = request;
      this.body = body;
    }

    void begin() {
      if (body == null) {
        request.end();
        return;
      }
      if (!request.headers().contains(HttpHeaders.CONTENT_LENGTH)) {
        request.setChunked(true);
      }
      Thread thread = new Thread(this::run, "upload");
      thread.setDaemon(true); // reading stdin cannot be interrupted
      thread.start();
    }

    private void run() {
      byte[] chunk = new byte[CHUNK_BYTES];
      try {
        for (int count = body.read(chunk); count >= 0; count = body.read(chunk)) {
          Buffer copy = Buffer.buffer(count).appendBytes(chunk, 0, count);
          if (count > 0 && !written(request.write(copy))) {
            return;
          }
          sentChunks = sentChunks + 1; // by this thread alone
        }
        written(request.end());
      } catch (IOException e) {
        failure = new CommandException(ExitCodes.FAILED, "cannot read the body: " + e.getMessage(), e);
        request.reset();
      }
    }

    /** Waits for a write and returns whether it succeeded. The response, or its failure, says why it did not. */
    private static boolean written(Future<Void> write) {
      try {
        write.await();
        return true;
      } catch (Exception e) {
        return false;
      }
    }
  }

  /** The host and port of a gateway, and the path below which a proxy serves it, as {@code --url} gives them. */
  public record Address(boolean secure, String host, int port, String prefix) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /** Parses {@code http[s]://host:port[/prefix]}; refuses a query and every other scheme. */
    public static Address parse(String url) throws CommandException {
      try {
        URI uri = new URI(url.strip());
        boolean bare = uri.getRawQuery() == null && uri.getRawFragment() == null && uri.getRawUserInfo() == null;
        boolean secure = "https".equalsIgnoreCase(uri.getScheme());
        if (!secure && !"http".equalsIgnoreCase(uri.getScheme()) || uri.getHost() == null || !bare
            || uri.getPort() > 0xffff) {
          throw refused(url);
        }
        String host = uri.getHost().replace("[", "").replace("]", ""); // an IPv6 address
        return new Address(secure, host, uri.getPort() >= 0 ? uri.getPort() : secure ? HTTPS_PORT : HTTP_PORT,
            uri.getRawPath().replaceFirst("/+$", ""));
      } catch (URISyntaxException e) {
        throw refused(url);
      }
    }

    /** Returns the value for the {@code Host} header. */
    String authority() {
      return urlHost() + ":" + port;
    }

    /** Returns the host as a URL has it, and as Vert.x wants it: an IPv6 address is in brackets. */
    String urlHost() {
      return host.contains(":") ? "[" + host + "]" : host;
    }

    @Override
    public String toString() {
      return (secure ? "https://" : "http://") + authority() + prefix;
    }

    private static CommandException refused(String url) {
      return new CommandException(ExitCodes.FAILED,
          "--url: \"" + url + "\" is not http://host:port or https://host:port"
              + (url.matches(".*//[0-9A-Fa-f]*:[0-9A-Fa-f]*:.*") ? "; an IPv6 address needs brackets: [::1]" : ""));
    }
  }
}
