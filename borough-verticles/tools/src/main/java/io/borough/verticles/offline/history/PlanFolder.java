package io.borough.verticles.offline.history;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.stream.Digests;
import io.borough.verticles.io.DurableFiles;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files of a plan for many rewinds. One thread; blocks.
 *
 * <ul>
 *   <li>{@code plan.jsonl} has the {@link Header}, and then an {@link Item} for each partition.
 *   <li>{@code N.past} and {@code N.present} are the exact exports of the item with the number N.
 *   <li>{@code N.rewound} has the newest revision of the partition's entries just after its rewind, if that is known.
 *   <li>{@code progress} is written last. Its first line has the format and the SHA-256 of {@code plan.jsonl}. A byte
 *       follows that says whether the undo has begun, and then a {@link Step} for each numbered item. Each is changed
 *       in place, so that no crash tears it.
 * </ul>
 */
public final class PlanFolder implements AutoCloseable {
  /** The most partitions of a plan, which bounds the heap. */
  public static final int MAX_PARTITIONS = 100_000;

  static final String PLAN = "plan.jsonl";

  private static final String PROGRESS = "progress";
  private static final String FORMAT = "borough-rewinds 1 ";
  private static final Pattern PROGRESS_TEXT = Pattern.compile(FORMAT + "([0-9a-f]{64})\n([.U][.rRuU]*)");
  private static final int UNDO_AT = FORMAT.length() + 65;

  private final Path folder;
  private final FileChannel progress;
  private byte[] steps; // the file's bytes from UNDO_AT on
  private Header header;

  /** What a plan says about a partition. */
  public enum Verdict {
    SAFE, FORCED, COMPENSATE, UNCHANGED, ERASED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How far a partition is. Its write is in doubt during REWINDING and UNDOING. */
  public enum Step {
    WAITING, REWINDING, REWOUND, UNDOING, UNDONE;

    private static final String LETTERS = ".rRuU";
  }

  /**
   * The first line of a plan.
   *
   * @param timeMs to which the partitions go back
   * @param moment the number of the last log backup that the plan has read
   */
  public record Header(String cluster, long timeMs, long moment) {
    JsonObject toJson() {
      return JsonObject.of("cluster", cluster, "timeMs", timeMs, "moment", moment);
    }
  }

  /**
   * A partition of a plan.
   *
   * @param reasons the kinds of what a rewind cannot undo
   * @param change null unless the plan rewinds the partition
   */
  public record Item(String partition, Verdict verdict, List<String> reasons, Change change) {
    /** Returns what users see. */
    public JsonObject describe() {
      return JsonObject.of("partition", partition, "verdict", verdict.toString(), "reasons", reasons);
    }

    JsonObject toJson() {
      return change == null ? describe() : describe().put("number", change.number)
          .put("pastRevision", change.pastRevision).put("revision", change.revision)
          .put("pastSha256", change.pastSha256).put("presentSha256", change.presentSha256);
    }

    private static Item of(JsonObject json) {
      return new Item(json.getString("partition"), Verdict.valueOf(json.getString("verdict").toUpperCase(Locale.ROOT)),
          json.getJsonArray("reasons").stream().map(String.class::cast).toList(), !json.containsKey("number") ? null
              : new Change(json.getInteger("number"), json.getLong("pastRevision"), json.getLong("revision"),
                  json.getString("pastSha256"), json.getString("presentSha256")));
    }
  }

  /**
   * A planned rewind.
   *
   * @param pastRevision of the partition's shard at the plan's time
   * @param revision of that shard at the end of the log that the plan has read
   */
  public record Change(int number, long pastRevision, long revision, String pastSha256, String presentSha256) {}

  /** Reads a plan's items in their order. */
  public static final class Items implements AutoCloseable {
    private final BufferedReader lines;
    private final String header;

    private Items(Path folder) throws IOException {
      lines = Files.newBufferedReader(folder.resolve(PLAN));
      header = lines.readLine();
    }

    /** Returns null after the last item. */
    public Item next() throws IOException {
      String line = lines.readLine();
      return line == null ? null : Item.of(new JsonObject(line));
    }

    /** Returns the next item that has a change, or null. */
    public Item nextChange() throws IOException {
      Item item = next();
      while (item != null && item.change() == null) {
        item = next();
      }
      return item;
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }

  private PlanFolder(Path folder, FileChannel progress) {
    this.folder = folder;
    this.progress = progress;
  }

  /**
   * Opens a plan, and checks all of its files.
   *
   * @param changes whether the caller will note steps, which locks other commands out
   * @throws BoroughException when the folder has no plan, a damaged one, or one that is in use
   */
  public static PlanFolder open(Path folder, boolean changes) throws IOException {
    Path file = folder.resolve(PROGRESS);
    if (!Files.isRegularFile(file)) {
      throw ErrorCode.NOT_FOUND.failure(folder + " is not the folder of a complete plan: it lacks " + PROGRESS);
    }
    PlanFolder plan = new PlanFolder(folder, changes ? FileChannel.open(file, READ, WRITE) : FileChannel.open(file));
    try {
      if (changes && !plan.lock()) {
        throw ErrorCode.INVALID_ARGUMENT.failure("another command is at work on the plan " + folder);
      }
      plan.read();
      return plan;
    } catch (IOException | RuntimeException e) {
      plan.close();
      throw e;
    }
  }

  private boolean lock() throws IOException {
    try {
      return progress.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  /** Reads through the channel, because closing another one of the same file would release the lock. */
  private void read() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(progress.size(), UNDO_AT + MAX_PARTITIONS + 2));
    int count = 0;
    while (count >= 0 && bytes.hasRemaining()) {
      count = progress.read(bytes);
    }
    Matcher text = PROGRESS_TEXT.matcher(new String(bytes.array(), US_ASCII));
    if (!text.matches()) {
      throw damaged(folder.resolve(PROGRESS), "is damaged, or of another version");
    }
    requireIntact(folder.resolve(PLAN), text.group(1));
    steps = text.group(2).getBytes(US_ASCII);
    int changes = 0;
    try (Items items = items()) {
      JsonObject first = new JsonObject(items.header);
      header = new Header(first.getString("cluster"), first.getLong("timeMs"), first.getLong("moment"));
      for (Item item = items.nextChange(); item != null; item = items.nextChange(), changes++) {
        requireIntact(past(item), item.change().pastSha256());
        requireIntact(present(item), item.change().presentSha256());
      }
    }
    if (changes != changeCount()) {
      throw damaged(folder.resolve(PROGRESS), "has " + changeCount() + " steps for " + changes + " partitions");
    }
  }

  private static void requireIntact(Path file, String sha256) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw damaged(file, "is missing");
    } else if (!sha256(file).equals(sha256)) {
      throw damaged(file, "is damaged, or was edited");
    }
  }

  private static BoroughException damaged(Path file, String why) {
    return ErrorCode.CORRUPT_DATA.failure("the plan cannot be used, since " + file + " " + why);
  }

  static String sha256(Path file) throws IOException {
    MessageDigest digest = Digests.sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  /** Makes a plan of a folder whose exports are synced. */
  static void complete(Path folder, int changeCount) throws IOException {
    DurableFiles.sync(folder.resolve(PLAN));
    DurableFiles.sync(folder);
    DurableFiles.replace(folder.resolve(PROGRESS),
        (FORMAT + sha256(folder.resolve(PLAN)) + "\n" + ".".repeat(1 + changeCount)).getBytes(US_ASCII));
  }

  static Path past(Path folder, int number) {
    return folder.resolve(number + ".past");
  }

  /** Returns the export to which a partition goes back. */
  public Path past(Item item) {
    return past(folder, item.change().number());
  }

  static Path present(Path folder, int number) {
    return folder.resolve(number + ".present");
  }

  /** Returns a partition's export when the plan was made. */
  public Path present(Item item) {
    return present(folder, item.change().number());
  }

  /** Notes the newest revision of a partition's entries just after its rewind. */
  public void noteRewound(Item item, long revision) throws IOException {
    DurableFiles.replace(rewound(item), Long.toString(revision).getBytes(US_ASCII));
  }

  /** Returns that revision, unless the rewind was interrupted, or made by a release that did not note it. */
  public OptionalLong rewoundRevision(Item item) throws IOException {
    try {
      return OptionalLong.of(Long.parseLong(new String(Files.readAllBytes(rewound(item)), US_ASCII)));
    } catch (NoSuchFileException e) {
      return OptionalLong.empty();
    } catch (NumberFormatException e) {
      throw damaged(rewound(item), "is damaged, or was edited");
    }
  }

  private Path rewound(Item item) {
    return folder.resolve(item.change().number() + ".rewound");
  }

  public Header header() {
    return header;
  }

  public Items items() throws IOException {
    return new Items(folder);
  }

  /** Returns how many partitions the plan rewinds. */
  public int changeCount() {
    return steps.length - 1;
  }

  public boolean hasUndoBegun() {
    return steps[0] != '.';
  }

  public void beginUndo() throws IOException {
    write(0, 'U');
  }

  public Step step(Item item) {
    return step(item.change().number());
  }

  private Step step(int number) {
    return Step.values()[Step.LETTERS.indexOf(steps[1 + number])];
  }

  public Stream<Step> steps() {
    return IntStream.range(0, changeCount()).mapToObj(this::step);
  }

  /** Returns when the step is on the disk. */
  public void note(Item item, Step step) throws IOException {
    write(1 + item.change().number(), Step.LETTERS.charAt(step.ordinal()));
  }

  private void write(int index, char letter) throws IOException {
    steps[index] = (byte) letter;
    progress.write(ByteBuffer.wrap(steps, index, 1), UNDO_AT + index);
    DurableFiles.sync(progress);
  }

  @Override
  public void close() throws IOException {
    progress.close();
  }
}
