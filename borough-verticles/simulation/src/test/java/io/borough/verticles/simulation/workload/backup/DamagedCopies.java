package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.stream.Digests;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ChainVerifier;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.offline.BackupVerifier;
import io.borough.verticles.offline.Restore;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Does what {@code borough backup verify} does, to a target and to copies of it in which one object is damaged or
 * missing. The intact target has no problem, each damage is named, and no restore passes over one.
 */
final class DamagedCopies {
  private final BackupHistory history;
  private final Path scratch;
  private final Random random;
  private final Manifest newest;

  DamagedCopies(BackupHistory history, Path scratch, Random random) {
    this.history = history;
    this.scratch = scratch;
    this.random = random;
    this.newest = history.backups.lastEntry().getValue();
  }

  void check() {
    assertThat(verifyBackup(history.target)).as("the problems of the newest backup").isEmpty();
    checkBackup();
    checkNames();
    List<Moment> later = List.copyOf(history.moments.tailMap(history.backups.firstKey(), false).values());
    ChainVerifier.Found found = verifyLog(history.target);
    assertThat(found.problems()).as("the problems of the log").isEmpty();
    assertThat(found.moments()).isEqualTo(history.moments.tailMap(history.backups.firstKey(), true).size());
    assertThat(found.bytes()).as("the bytes of the log")
        .isEqualTo(later.stream().flatMap(moment -> moment.files().stream()).mapToLong(BackupFile::bytes).sum());
    assertThat(new ChainVerifier(history.target, line -> { }).verify(newest.id(), false).moments())
        .isEqualTo(history.moments.tailMap(newest.number(), true).size());
    if (!later.isEmpty()) {
      checkMoment(oneOf(later));
      checkLogFile(oneOf(later.stream().flatMap(moment -> moment.files().stream()).toList()).object());
    }
  }

  /** A target that is misspelt or lies in a data folder would take backups that nobody finds after a loss. */
  private void checkNames() {
    for (String wrong : List.of("", "s3:bucket", "\"quoted\"", "s3//bucket", "other://place", "file:/a b")) {
      assertFails(() -> BackupStores.open("--from", wrong), ErrorCode.INVALID_OPTION, "--from");
    }
    Path data = scratch.resolve("n1");
    try {
      Path link = Files.createSymbolicLink(scratch.resolve("link"), data.resolve("missing"));
      Path file = Files.createFile(scratch.resolve("file"));
      assertThat(Stream.of(data.resolve("within"), link.resolve("below"), scratch.resolve("beside"))
          .map(folder -> BackupStores.isWithin(folder.toString(), data))).containsExactly(true, true, false);
      for (Path unusable : List.of(file, scratch.resolve("unmounted").resolve("backups"))) {
        assertFails(() -> new BackupTarget(BackupStores.open("--from", unusable.toString())).ids(),
            ErrorCode.BACKUP_FAILED, "folder");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void checkBackup() {
    String object = oneOf(newest.files()).object();
    BackupTarget damaged = with(object, random.nextInt(4) == 0 ? null : damage(read(object)));
    assertThat(verifyBackup(damaged)).isNotEmpty().allMatch(problem -> problem.contains(object));
    assertFails(() -> restore(damaged, Chain.Route.of(newest)), ErrorCode.CORRUPT_DATA, object);
    String name = newest.id().manifest();
    BackupTarget pruned = new BackupTarget(new ChangedStore(
        new ChangedStore(history.store, Collections.singletonMap(name, null)), Collections.singletonMap(object, null)));
    assertFails(() -> verifyBackup(pruned), ErrorCode.NOT_FOUND, "was deleted");
    assertFails(() -> with(name, null).manifest(newest.id()), ErrorCode.NOT_FOUND, "has no backup");
    assertFails(() -> edited(name, json -> json.put("format", 2)).intactManifest(newest.id()),
        ErrorCode.FORMAT_TOO_NEW, name);
    for (BackupTarget wrong : List.of(with(name, damage(read(name))), with(name, new byte[0]),
        edited(name, json -> json.put("number", newest.number() + 1)),
        edited(name, json -> first(first(json, "shards"), "files").put("name", "../up")),
        edited(name, json -> first(first(json, "shards"), "files").put("object", "../up")),
        edited(name, json -> first(first(json, "shards"), "files").put("sha256", "0")))) {
      assertFails(() -> wrong.manifest(newest.id()), ErrorCode.CORRUPT_DATA, name);
      assertThat(wrong.intactManifest(newest.id())).isNull();
    }
    Manifest older = history.backups.firstEntry().getValue();
    if (older != newest && history.moments.containsKey(older.number())) {
      String lost = oneOf(older.files()).object();
      assertThat(verifyLog(with(lost, null)).problems()).anyMatch(problem -> problem.contains(lost));
    }
  }

  private void checkMoment(Moment moment) {
    String name = moment.id().manifest();
    List<BackupTarget> wrong = new ArrayList<>(List.of(with(name, damage(read(name))),
        edited(name, json -> json.put("previous", moment.number())),
        edited(name, json -> first(json, "shards").put("log", JsonObject.of("bytes", 1, "sha256", "../up")))));
    if (history.moments.containsKey(moment.previous())) {
      wrong.add(edited(name, json -> first(json, "shards").put("group", new UUID(0, 0).toString())));
      wrong.add(edited(name, json -> first(json, "shards").putNull("log").put("index", Integer.MAX_VALUE)));
      BackupTarget longer = edited(name, json -> first(json, "shards").put("index", moment.cuts().get(0).index() + 1));
      assertThat(verifyLog(longer).problems()).as("the problems of a cut behind its entries").isNotEmpty();
      checkLoss(history.moments.get(moment.previous()).id());
    }
    for (BackupTarget each : wrong) {
      assertThat(verifyLog(each).problems()).anyMatch(problem -> problem.contains(name));
    }
  }

  /** Loses a moment that another one continues. The newest state is then either whole or refused. */
  private void checkLoss(MomentId lost) {
    BackupTarget lossy = with(lost.manifest(), null);
    assertThat(verifyLog(lossy).problems()).anyMatch(problem -> problem.contains("/" + lost.number() + "-*.json"));
    Chain chain = lossy.log().chain(history.any);
    new ChainModel(history.backups.keySet(), history.momentIds().stream().filter(each -> !each.equals(lost)).toList())
        .check(chain, random);
    if (!chain.isWhole()) {
      assertFails(chain::toNewest, ErrorCode.CORRUPT_DATA, "is missing");
    }
  }

  private void checkLogFile(String object) {
    byte[] bytes = damage(read(object));
    assertFails(() -> {
      try (LogFile.Reader reader = new LogFile.Reader(new ByteArrayInputStream(bytes), object, null)) {
        Stream.generate(reader::next).takeWhile(Objects::nonNull).forEach(entry -> { });
      }
    }, ErrorCode.CORRUPT_DATA, object);
    for (BackupTarget damaged : List.of(with(object, bytes), with(object, null))) {
      assertThat(verifyLog(damaged).problems()).isNotEmpty().allMatch(problem -> problem.contains(object));
    }
  }

  private List<String> verifyBackup(BackupTarget target) {
    try {
      return new BackupVerifier(target, scratch, bytes -> { }).verify(newest).stream()
          .flatMap(found -> found.problems().stream()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ChainVerifier.Found verifyLog(BackupTarget target) {
    return new ChainVerifier(target, line -> { }).verify(newest.id(), true);
  }

  private void restore(BackupTarget target, Chain.Route route) throws IOException {
    new Restore(target, route, bytes -> { }).into(scratch.resolve("refused"), "borough");
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code, String text) {
    assertThatThrownBy(call).hasMessageContaining(text)
        .isInstanceOfSatisfying(BoroughException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Returns bytes of which one is flipped, or that are cut off, or that have one more. */
  private byte[] damage(byte[] bytes) {
    if (bytes.length == 0 || random.nextInt(3) == 0) {
      return Arrays.copyOf(bytes, bytes.length + 1);
    }
    int at = random.nextInt(bytes.length);
    byte[] flipped = bytes.clone();
    flipped[at] ^= 1;
    return random.nextBoolean() ? flipped : Arrays.copyOf(bytes, at);
  }

  private byte[] read(String object) {
    try (InputStream in = history.store.get(object)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonObject first(JsonObject json, String array) {
    return json.getJsonArray(array).getJsonObject(0);
  }

  /** Returns the target with a manifest that is changed, and has a right checksum. */
  private BackupTarget edited(String name, Consumer<JsonObject> change) {
    String sealed = new String(read(name), StandardCharsets.UTF_8);
    JsonObject json = new JsonObject(sealed.substring(0, sealed.lastIndexOf('{')));
    change.accept(json);
    String text = json.encode() + "\n";
    String hash = HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    return with(name, (text + "{\"sha256\":\"" + hash + "\"}\n").getBytes(StandardCharsets.UTF_8));
  }

  private BackupTarget with(String object, byte[] bytes) {
    return new BackupTarget(new ChangedStore(history.store, Collections.singletonMap(object, bytes)));
  }
}
