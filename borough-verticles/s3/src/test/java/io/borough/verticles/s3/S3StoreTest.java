package io.borough.verticles.s3;

import static io.borough.verticles.backup.store.BackupStoreContract.bytes;
import static io.borough.verticles.backup.store.BackupStoreContract.failingAfter;
import static io.borough.verticles.backup.store.BackupStoreContract.put;
import static io.borough.verticles.backup.store.BackupStoreContract.read;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.impl.async.Backoff;
import io.borough.testing.ProcessTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupStoreContract;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.kit.LockedBuckets;
import io.borough.verticles.kit.S3Server;
import io.borough.verticles.s3.FaultyRelay.Fault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The store against S3Proxy. A relay between them adds the faults of networks, and the answers that S3Proxy lacks. */
@ProcessTest
class S3StoreTest {
  @RegisterExtension
  static final S3Server SERVER = new S3Server(true);

  private static final AtomicInteger BUCKETS = new AtomicInteger();
  private static final int PART_BYTES = 5 << 20; // the least that S3 takes
  private static final int LARGE_BYTES = 300_000;
  private static final S3Limits PATIENT = new S3Limits(1 << 30, 2, 600_000, new Backoff(1, 1));
  private static final S3Limits IN_PARTS = new S3Limits(PART_BYTES, 1_000, 600_000, new Backoff(1, 1));
  private static final S3Limits IMPATIENT = new S3Limits(1 << 30, 2, 500, new Backoff(1, 1));

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final String bucket = "bucket-" + BUCKETS.incrementAndGet();
  private FaultyRelay relay;

  @Nested
  class Contract extends BackupStoreContract {
    @Override
    protected String emptyTarget() {
      return SERVER.uri(bucket + "/a%20prefix+/of-two");
    }
  }

  @BeforeEach
  void createBucket() throws IOException {
    Files.createDirectory(SERVER.bucket(bucket));
  }

  @AfterEach
  void closeResources() throws Exception {
    for (AutoCloseable each : resources) {
      each.close();
    }
  }

  private static String printed(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private BackupStore open(String uri, S3Limits limits) {
    BackupStore store = new S3Store(S3Location.parse(URI.create(uri)), limits);
    resources.add(store);
    return store;
  }

  private BackupStore direct() {
    return open(SERVER.uri(bucket), PATIENT);
  }

  private BackupStore relayed(String scheme, S3Limits limits, Fault... faults) throws IOException {
    relay = new FaultyRelay(SERVER.port(scheme), faults);
    resources.add(relay);
    return open("s3://" + bucket + S3Server.PARAMETERS + scheme + "://127.0.0.1:" + relay.port(), limits);
  }

  /** Returns a content that is longer than all buffers of a connection. */
  private static InputStream endless() {
    return new ArrayReadingStream() {
      @Override
      int readSome(byte[] buffer, int offset, int length) {
        return length;
      }
    };
  }

  private static void assertEveryCallFails(BackupStore store, String cause) {
    assertReadsAndPutsFail(store, cause);
    assertThatIOException().isThrownBy(() -> store.delete("files/a")).withMessageContaining(cause);
  }

  private static void assertReadsAndPutsFail(BackupStore store, String cause) {
    for (ThrowingCallable call : List.<ThrowingCallable>of(() -> store.list("files/"), () -> store.get("files/a"),
        () -> put(store, "files/a", bytes(1)), () -> put(store, "files/a", bytes(LARGE_BYTES)))) {
      Throwable failure = catchThrowable(call);
      assertThat(failure).isInstanceOf(IOException.class).isNotInstanceOf(NoSuchFileException.class)
          .hasMessageContaining(cause);
      assertThat(printed(failure)).doesNotContain(S3Server.SECRET);
    }
  }

  @Test
  void aListHasAllItsPagesAndOnlyItsOwnPrefix() throws IOException {
    BackupStore store = open(SERVER.uri(bucket + "/one"), PATIENT);
    put(open(SERVER.uri(bucket + "/one-more"), PATIENT), "files/other", bytes(1));
    List<String> names = List.of("files/a/1", "files/a/2", "files/a/3", "files/b/4", "files/c/5");
    for (String name : names) {
      put(store, name, bytes(1));
    }

    assertThat(store.list("files/").keySet()).containsExactlyElementsOf(names);
    assertThat(SERVER.bucket(bucket).resolve("one/files/a/1")).hasBinaryContent(bytes(1));
  }

  @Test
  void aPartOfAListDoesNotPassForAllOfIt() throws IOException {
    BackupStore store = relayed("http", PATIENT,
        Fault.answers(200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"));

    assertThatIOException().isThrownBy(() -> store.list("files/")).withMessageContaining("not sent the whole list");
  }

  /** The content goes on only when its first half has arrived, which a client that buffers it never sends. */
  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void aContentIsSentWhileItIsRead(String scheme) throws IOException {
    BackupStore store = relayed(scheme, PATIENT, Fault.NONE);

    store.put("files/a", 1 << 20, () -> new ByteArrayInputStream(bytes(1 << 20)) {
      @Override
      public synchronized int read(byte[] buffer, int offset, int length) {
        if (pos > 3 << 18 && relay.sentBytes() < 1 << 19) {
          Awaitility.await().atMost(1, MINUTES).until(() -> relay.sentBytes() >= 1 << 19);
        }
        return super.read(buffer, offset, Math.min(length, 1 << 16));
      }
    });

    assertThat(read(store, "files/a")).isEqualTo(bytes(1 << 20));
  }

  @ParameterizedTest
  @ValueSource(ints = {LARGE_BYTES - 1, LARGE_BYTES + 1})
  void aContentOfAnotherLengthLeavesNoObjectAndNoOpenConnection(int count) throws IOException {
    BackupStore store = relayed("https", PATIENT, Fault.NONE);

    assertThatIOException().isThrownBy(() -> store.put("files/a", LARGE_BYTES, () ->
        new ByteArrayInputStream(bytes(count)))).withMessageContaining("than its 300000 bytes");

    Awaitility.await().until(() -> relay.ended() == 1);
    assertThatThrownBy(() -> store.get("files/a")).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void aPutThatBreaksOffIsRepeatedWithItsContentOpenedAgain() throws IOException {
    BackupStore store = relayed("http", PATIENT, Fault.cutsUploadAt(200_000), Fault.NONE);
    AtomicInteger opened = new AtomicInteger();

    store.put("files/a", LARGE_BYTES, () -> {
      opened.incrementAndGet();
      return new ByteArrayInputStream(bytes(LARGE_BYTES));
    });

    assertThat(opened).hasValue(2);
    assertThat(read(store, "files/a")).isEqualTo(bytes(LARGE_BYTES));
  }

  @Test
  void anOverloadedServerIsAskedFiveTimes() throws IOException {
    Fault slowDown = Fault.refuses(503, "SlowDown", "Later.");

    assertThat(relayed("http", PATIENT, slowDown, slowDown, slowDown, slowDown, Fault.NONE).list("files/")).isEmpty();
    assertThatIOException().isThrownBy(() -> relayed("http", PATIENT, slowDown).list("files/"))
        .withMessageContaining("overloaded");
    assertThat(relay.connections()).isEqualTo(5);
  }

  @Test
  void aLargeObjectIsSentInPartsOfWhichOnlyTheBrokenOneIsRepeated() throws IOException {
    byte[] bytes = bytes(PART_BYTES + LARGE_BYTES);
    BackupStore store = relayed("http", IN_PARTS, Fault.NONE);
    relay.cutOnceAt(PART_BYTES + 200_000); // the server may close a connection between two requests

    put(store, "files/a", bytes);

    assertThat(relay.sentBytes()).isBetween(bytes.length + 100_000L, bytes.length + 2L * LARGE_BYTES);
    assertThat(Files.readAllBytes(SERVER.bucket(bucket).resolve("files/a"))).isEqualTo(bytes);
  }

  @Test
  void aLargeContentThatFailsLeavesNoParts() throws IOException {
    BackupStore store = open(SERVER.uri(bucket), new S3Limits(1_000, 1_000, 600_000, new Backoff(1, 1)));
    IOException failure = new IOException("damaged");

    assertThatIOException().isThrownBy(() -> store.put("files/a", 3_000, () -> failingAfter(2_500, failure)))
        .isSameAs(failure);

    Awaitility.await().ignoreExceptions().untilAsserted(() -> {
      try (Stream<Path> paths = Files.walk(SERVER.bucket(bucket))) {
        assertThat(paths.filter(Files::isRegularFile)).isEmpty();
      }
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, PART_BYTES + 1})
  void eachUploadAndPartHasTheChecksumThatObjectLockRequires(int count) throws IOException {
    Files.createDirectories(SERVER.bucket("locked"));
    BackupStore.Content content = () -> new ByteArrayInputStream(bytes(count));
    try (LockedBuckets locked = new LockedBuckets(SERVER)) {
      BackupStore store = open(locked.uri("locked"), IN_PARTS);
      assertThatIOException().isThrownBy(() -> store.put("files/a", count, content)).withMessageContaining("400");

      store.put("files/a", count, content.withPreview(content));

      assertThat(read(store, "files/a")).isEqualTo(bytes(count));
    }
  }

  @Test
  void theServerComparesTheChecksum() {
    BackupStore.Content content = () -> new ByteArrayInputStream(bytes(9));

    assertThatIOException().isThrownBy(() -> direct().put("files/a", 9,
        content.withPreview(() -> new ByteArrayInputStream(new byte[9])))).withMessageContaining("BadDigest");
  }

  @Test
  void aCleanupAbortsTheMultipartUploadsOfItsClustersEarlierAttempts() throws IOException {
    List<String> spared = List.of("files/0123abcd-2/a", "files/ffffffff-1/a");
    try (S3Requests requests = new S3Requests(S3Location.parse(URI.create(SERVER.uri(bucket))), PATIENT)) {
      for (String key : List.of("files/0123abcd-1/a", spared.get(0), spared.get(1))) {
        requests.send(s3 -> s3.createMultipartUpload(request -> request.bucket(bucket).key(key)));
      }
      BackupTarget target = new BackupTarget(direct());
      BackupId next = BackupId.parse("0123abcd-2");

      target.cleanBefore(next, target.survey(next), 1);

      assertThat(requests.send(s3 -> s3.listMultipartUploads(request -> request.bucket(bucket))).uploads())
          .map(upload -> upload.key()).containsExactlyInAnyOrderElementsOf(spared);
    }
  }

  @Test
  void aDownloadThatBreaksOffGoesOnWhereItWas() throws IOException {
    put(direct(), "files/a", bytes(LARGE_BYTES));

    assertThat(read(relayed("http", PATIENT, Fault.cutsDownloadAt(40_000)), "files/a")).isEqualTo(bytes(LARGE_BYTES));
    assertThat(relay.connections()).isGreaterThanOrEqualTo(8);
  }

  @Test
  void aDownloadNeverJoinsTwoObjects() throws IOException {
    put(direct(), "files/a", bytes(LARGE_BYTES));

    try (InputStream in = relayed("http", PATIENT, Fault.cutsDownloadAt(40_000), Fault.NONE).get("files/a")) {
      put(direct(), "files/a", bytes(LARGE_BYTES + 1));
      assertThatIOException().isThrownBy(in::readAllBytes).withMessageContaining("replaced while it was read");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void aServerThatTakesNoMoreBytesFailsAPutAfterTwoStalls(String scheme) throws IOException {
    BackupStore store = relayed(scheme, IMPATIENT, Fault.stallsUploadAt(100_000));

    assertThatIOException().isThrownBy(() -> store.put("files/a", 1 << 30, S3StoreTest::endless))
        .withMessageContaining("127.0.0.1:" + relay.port() + " does not answer, or takes no more bytes");
  }

  @Test
  void aServerThatSendsNoMoreBytesFailsADownloadAfterTwoStalls() throws IOException {
    put(direct(), "files/a", bytes(LARGE_BYTES));
    BackupStore store = relayed("http", IMPATIENT, Fault.stallsDownloadAt(40_000), Fault.stallsDownloadAt(0));

    assertThatIOException().isThrownBy(() -> read(store, "files/a")).withMessageContaining("does not answer");
    Awaitility.await().until(() -> relay.connections() == 2);
    assertThat(2 * S3Limits.DEFAULT.stallMs() + 4 * S3Limits.DEFAULT.backoff().maxMs()).isLessThan(60_000);
  }

  @Test
  void theTimeForWhichAContentWaitsIsNoStall() throws IOException {
    put(direct(), "files/a", bytes(LARGE_BYTES)); // the server's first put is slow
    BackupStore store = open(SERVER.uri(bucket), new S3Limits(1 << 30, 2, 1_500, new Backoff(1, 1)));

    store.put("files/a", 1, () -> new ByteArrayInputStream(bytes(1)) {
      @Override
      public synchronized int read(byte[] buffer, int offset, int length) {
        for (int i = 0; i < 20; i++) {
          LockSupport.parkNanos(MILLISECONDS.toNanos(100));
        }
        return super.read(buffer, offset, length);
      }
    });

    assertThat(read(direct(), "files/a")).isEqualTo(bytes(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "list"})
  void anInterruptEndsARequestThatHangsAndTheThreadStaysInterrupted(String call) throws Exception {
    BackupStore store = relayed("http", PATIENT, Fault.stallsUploadAt(call.equals("put") ? 100_000 : 10));
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    Thread caller = new Thread(() -> {
      Throwable thrown = catchThrowable(call.equals("put")
          ? () -> store.put("files/a", 1 << 30, S3StoreTest::endless) : () -> store.list("files/"));
      failure.complete(Thread.currentThread().isInterrupted() ? thrown : null);
    });
    caller.start();
    Awaitility.await().atMost(1, MINUTES).until(() -> relay.ended() == 1);

    caller.interrupt();

    assertThat(failure.get(1, MINUTES)).isInstanceOf(InterruptedIOException.class);
    assertThat(relay.connections()).isOne();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      aws.secretAccessKey | test-secret-6f1d0c-wrong | the secret access key is wrong
      aws.accessKeyId     | unknown                  | the server does not know the access key id
      aws.accessKeyId     |                          | no credentials were found
      aws.secretAccessKey |                          | an access key id is set without its secret
      """)
  void wrongCredentialsAreNamedUntilTheyAreCorrected(String property, String value, String cause) throws IOException {
    String right = System.getProperty(property);
    SERVER.set(property, value);
    BackupStore store = direct();

    assertEveryCallFails(store, cause);
    SERVER.set(property, right);
    assertThat(store.list("files/")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      aws.profile              | program | the profile's credential_process has failed
      aws.profile              | half    | the profile lacks a property
      aws.profile              | absent  | the profile that AWS_PROFILE names
      aws.webIdentityTokenFile | absent  | the web identity
      """)
  void aSourceOfCredentialsThatFailsIsNamedAndNotQuoted(String property, String value, String cause,
      @TempDir Path folder) throws IOException {
    SERVER.set("aws.accessKeyId", null);
    SERVER.set("aws.endpointUrlSts", "http://127.0.0.1:" + SERVER.port("http"));
    SERVER.set(property, value);
    SERVER.set("aws.sharedCredentialsFile", Files.writeString(folder.resolve("credentials"),
        "[half]\naws_access_key_id=a\n[program]\ncredential_process=echo " + S3Server.SECRET).toString());

    assertEveryCallFails(direct(), cause);
  }

  @Test
  void aSessionTokenThatCannotBeSentIsNotQuoted() {
    SERVER.set("aws.sessionToken", S3Server.SECRET + "\nmore");

    assertEveryCallFails(direct(), "line breaks");
  }

  /** S3Proxy reports success for a delete in a missing bucket. */
  @Test
  void aMissingBucketIsNoMissingObject() {
    assertReadsAndPutsFail(open(SERVER.uri("missing/prefix"), PATIENT), "there is no bucket missing");
  }

  @Test
  void regionEndpointAndCredentialsMayComeFromTheSettingsOfTheSdk(@TempDir Path folder) throws IOException {
    SERVER.set("aws.endpointUrlS3", "http://127.0.0.1:" + SERVER.port("http"));
    SERVER.set("aws.accessKeyId", null);
    SERVER.set("aws.profile", "backups");
    SERVER.set("aws.sharedCredentialsFile", Files.writeString(folder.resolve("credentials"), "[backups]\n"
        + "aws_access_key_id=" + S3Server.KEY_ID + "\naws_secret_access_key=" + S3Server.SECRET).toString());
    BackupStore store = open("s3://" + bucket + "?pathStyle=true", PATIENT);

    assertEveryCallFails(store, "no region is set");
    SERVER.set("aws.region", "us-east-1");
    assertThat(store.list("files/")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      301 | PermanentRedirect            | Go elsewhere.     | the region is wrong: the bucket is in eu-west-1
      400 | AuthorizationHeaderMalformed | Not this region.  | the region is wrong: the bucket is in eu-west-1
      400 | ExpiredToken                 | Too old.          | the session token has expired
      403 | AccessDenied                 | No.               | access is denied
      507 | Unheard                      | No room.          | the server is full
      400 | Unheard                      | Its own words.    | refused the request (HTTP 400 Unheard: Its own words.)
      """)
  void aRefusalOfTheServerIsNamed(int status, String code, String message, String cause) throws IOException {
    assertEveryCallFails(relayed("http", PATIENT, Fault.refuses(status, code, message)), cause);
  }

  @Test
  void aRefusedConnectionIsNamed() throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
      String endpoint = "http://127.0.0.1:" + notListening.getLocalPort();

      assertEveryCallFails(open("s3://" + bucket + S3Server.PARAMETERS + endpoint, PATIENT),
          "cannot connect to " + endpoint);
    }
  }

  @Test
  void aCertificateThatIsNotTrustedIsRefused() throws IOException {
    SSLSocketFactory trusting = HttpsURLConnection.getDefaultSSLSocketFactory();
    resources.add(() -> HttpsURLConnection.setDefaultSSLSocketFactory(trusting));
    HttpsURLConnection.setDefaultSSLSocketFactory(SERVER.formerSockets());
    BackupStore store = relayed("https", PATIENT, Fault.NONE);

    assertThatIOException().isThrownBy(() -> store.list("files/")).withMessageContaining("the TLS handshake");
  }

  @Test
  void aStoreConnectsToNothingUntilItIsUsedNorAfterItIsClosed() throws IOException {
    BackupStore store = relayed("http", PATIENT, Fault.NONE);
    store.close();

    assertEveryCallFails(store, "the store is closed");
    assertThat(relay.connections()).isZero();
  }
}
