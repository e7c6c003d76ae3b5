package io.borough.verticles.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The SDK's client on Java's {@link HttpURLConnection}, with what both lack: a write has no timeout there, an interrupt
 * does not end a wait, and a connection stays open when the content fails. A limit on a whole request would not do,
 * since a paced upload may take hours.
 *
 * <p>Any thread. One more thread watches the requests, and exists only while there are some.
 */
final class WatchedHttpClient implements SdkHttpClient {
  private static final int CONNECT_MS = 5_000;
  private static final int POLL_MS = 100;

  private final int stallMs;
  private final SdkHttpClient http = UrlConnectionHttpClient.create(this::connectionTo);
  private final SSLSocketFactory tls = new AbortableTlsSockets(HttpsURLConnection.getDefaultSSLSocketFactory());
  private final ScheduledThreadPoolExecutor watchdog = new ScheduledThreadPoolExecutor(1, task -> {
    Thread thread = new Thread(task, "borough-s3-watchdog");
    thread.setDaemon(true);
    return thread;
  });

  WatchedHttpClient(int stallMs) {
    this.stallMs = stallMs;
    watchdog.setRemoveOnCancelPolicy(true);
    watchdog.setKeepAliveTime(1, TimeUnit.SECONDS);
    watchdog.allowCoreThreadTimeOut(true);
  }

  private HttpURLConnection connectionTo(URI uri) {
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      connection.setConnectTimeout(CONNECT_MS);
      connection.setReadTimeout(stallMs);
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(tls);
      }
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new Exchange(request);
  }

  @Override
  public String clientName() {
    return http.clientName();
  }

  @Override
  public void close() {
    // the watchdog ends by itself, after the last request
  }

  /** A request, until the head of its response has arrived. The timeout of reads guards the body of the response. */
  private final class Exchange implements ExecutableHttpRequest {
    private final String server;
    private final ExecutableHttpRequest request;
    private final AtomicInteger idlePolls = new AtomicInteger(); // not a time: a pause of this process is no stall
    private volatile boolean awaitsContent;
    private volatile boolean stalled;

    Exchange(HttpExecuteRequest given) {
      server = given.httpRequest().protocol() + "://" + given.httpRequest().host() + ":" + given.httpRequest().port();
      request = http.prepareRequest(HttpExecuteRequest.builder().request(given.httpRequest())
          .contentStreamProvider(given.contentStreamProvider().map(this::watched).orElse(null)).build());
    }

    private ContentStreamProvider watched(ContentStreamProvider content) {
      return () -> new ArrayReadingStream() {
        private final InputStream stream = content.newStream();

        @Override
        int readSome(byte[] buffer, int offset, int length) throws IOException {
          awaitsContent = true;
          int count = stream.read(buffer, offset, length);
          idlePolls.set(0);
          awaitsContent = false;
          return count;
        }
      };
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      Thread caller = Thread.currentThread();
      Future<?> watch = watchdog.scheduleWithFixedDelay(() -> poll(caller), POLL_MS, POLL_MS, TimeUnit.MILLISECONDS);
      try {
        return request.call();
      } catch (IOException | RuntimeException e) {
        abort();
        throw explain(e);
      } finally {
        watch.cancel(false);
      }
    }

    private void poll(Thread caller) {
      if (!awaitsContent && idlePolls.incrementAndGet() > stallMs / POLL_MS) {
        stalled = true;
      }
      if (stalled || caller.isInterrupted()) {
        abort();
      }
    }

    private IOException explain(Exception failure) {
      if (stalled || failure instanceof SocketTimeoutException) {
        return new SocketTimeoutException(server + " does not answer, or takes no more bytes");
      } else if (failure instanceof ConnectException) {
        return new IOException("cannot connect to " + server + ": " + failure.getMessage(), failure);
      } else if (failure instanceof UnknownHostException) {
        return new IOException("the host of " + server + " is unknown: check the region and the endpoint, which may"
            + " need pathStyle=true", failure);
      } else if (failure instanceof SSLHandshakeException) {
        return new IOException("the TLS handshake with " + server + " has failed: " + failure.getMessage(), failure);
      }
      return new IOException("the connection to " + server + " has failed: " + failure.getMessage(), failure);
    }

    @Override
    public synchronized void abort() { // the connection does not expect two threads to disconnect it
      request.abort();
    }
  }
}
