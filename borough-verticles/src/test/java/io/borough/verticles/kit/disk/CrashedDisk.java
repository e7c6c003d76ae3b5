package io.borough.verticles.kit.disk;

import io.borough.verticles.kit.disk.DiskChange.Enter;
import io.borough.verticles.kit.disk.DiskChange.Remove;
import io.borough.verticles.kit.disk.DiskChange.Rename;
import io.borough.verticles.kit.disk.DiskChange.Resize;
import io.borough.verticles.kit.disk.DiskChange.SyncFile;
import io.borough.verticles.kit.disk.DiskChange.SyncFolder;
import io.borough.verticles.kit.disk.DiskChange.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * What a crash leaves of a recorded folder.
 *
 * <p>The disk of this model forgets only what was not synced: of bytes written since a file's last sync any whole
 * sectors, of names made, changed or removed since a folder's last sync the last ones. In a folder named {@code
 * current}, which is Ratis's, the sync of a file also keeps all names before it, in the folders above too, as the
 * journals of ext4 and XFS do; Ratis relies on that. For the same reason a name that lasts in {@code current}, made or
 * removed, keeps every earlier change of a name, wherever it was: the journal has them in their order. Everywhere else
 * a name lasts only by a sync of its folder.
 */
public final class CrashedDisk {
  private static final String JOURNALED = "current";
  private static final int PAGE_BYTES = 4_096;

  /** What is lost. */
  public enum Loss {
    /** Nothing: the process was killed, and the machine goes on. */
    NOTHING,
    /** Everything that was not synced. */
    ALL_UNSYNCED,
    /** Anything that was not synced, names of each folder for themselves. */
    SOME_UNSYNCED,
    /** Any bytes that were not synced, and the latest changes of names in all folders, as journals lose them. */
    SOME_IN_ORDER
  }

  private final List<DiskChange> changes;
  private final Random random;
  private final Map<Integer, Integer> syncedFiles = new HashMap<>(); // the number of the last sync
  private final Map<Integer, Integer> syncedFolders = new HashMap<>();
  private final Map<Integer, Integer> folderOf = new HashMap<>();
  private final Map<Integer, Integer> keptNames = new HashMap<>(); // how many changes of a folder are kept after it
  private final Set<Integer> journaled = new HashSet<>();
  private final Set<Integer> cutOff = new HashSet<>(); // journaled folders of which a change is lost
  private int keptUntil = -1; // up to here the journal has every change of a name

  private CrashedDisk(List<DiskChange> changes, Random random) {
    this.changes = changes;
    this.random = random;
  }

  /** What a crash has left. */
  public static final class Image {
    private final FolderState state;

    private Image(FolderState state) {
      this.state = state;
    }

    /** Returns a text that is the same for the same names and bytes. */
    public String digest() {
      return state.digest();
    }

    /** Writes everything into a folder, which is made. */
    public void writeTo(Path target) throws IOException {
      state.writeTo(target);
    }
  }

  /**
   * Returns what a crash leaves.
   *
   * @param count after how many recorded changes the crash comes
   * @param random decides about {@link Loss#SOME_UNSYNCED}
   */
  public static Image image(RecordedFolder recorded, int count, Loss loss, Random random) {
    return new Image(state(recorded, count, loss, random));
  }

  /**
   * Writes what a crash leaves.
   *
   * @param count after how many recorded changes the crash comes
   * @param random decides about {@link Loss#SOME_UNSYNCED}
   * @param target a folder, which is made
   */
  public static void write(RecordedFolder recorded, int count, Loss loss, Random random, Path target)
      throws IOException {
    state(recorded, count, loss, random).writeTo(target);
  }

  static FolderState state(RecordedFolder recorded, int count, Loss loss, Random random) {
    return new CrashedDisk(recorded.changes().subList(0, count), random).state(loss);
  }

  /**
   * Makes an empty folder in memory where the machine has a file system there, since thousands of crashes would wait
   * for a disk's syncs. The caller deletes it.
   */
  public static Path temporaryFolder() throws IOException {
    Path memory = Path.of("/dev/shm");
    return Files.isWritable(memory) ? Files.createTempDirectory(memory, "borough-crash-")
        : Files.createTempDirectory("borough-crash-");
  }

  private FolderState state(Loss loss) {
    FolderState state = new FolderState();
    if (loss == Loss.NOTHING) {
      changes.forEach(state::apply);
      return state;
    }
    for (int i = 0; i < changes.size(); i++) {
      noteSync(i);
    }
    keptUntil = loss == Loss.SOME_IN_ORDER ? random.nextInt(changes.size() + 1) - 1 : -1;
    keptUntil = Math.max(keptUntil, lastKeptOfJournaled(loss));
    for (int i = 0; i < changes.size(); i++) {
      applyIfKept(state, i, loss);
    }
    return state;
  }

  private int lastKeptOfJournaled(Loss loss) {
    for (int i = changes.size() - 1; i >= 0; i--) {
      Integer folder = folderOfName(changes.get(i));
      if (folder != null && journaled.contains(folder) && isNameKept(folder, i, loss)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the folder in which a change makes, replaces or removes a name; null for any other change. */
  private static Integer folderOfName(DiskChange change) {
    return change instanceof Enter enter ? Integer.valueOf(enter.folder())
        : change instanceof Remove remove ? Integer.valueOf(remove.folder())
        : change instanceof Rename rename ? Integer.valueOf(rename.to()) : null;
  }

  private void noteSync(int at) {
    DiskChange change = changes.get(at);
    if (change instanceof Enter enter) {
      folderOf.put(enter.node(), enter.folder());
      if (enter.isFolder() && enter.name().equals(JOURNALED)) {
        journaled.add(enter.node());
      }
    } else if (change instanceof SyncFile sync) {
      syncedFiles.put(sync.file(), at);
      Integer folder = folderOf.get(sync.file());
      for (boolean keeps = journaled.contains(folder); keeps && folder != null; folder = folderOf.get(folder)) {
        syncedFolders.put(folder, at);
      }
    } else if (change instanceof SyncFolder sync) {
      syncedFolders.put(sync.folder(), at);
    }
  }

  private void applyIfKept(FolderState state, int at, Loss loss) {
    DiskChange change = changes.get(at);
    boolean isSynced;
    if (change instanceof Write write) {
      isSynced = at < syncedFiles.getOrDefault(write.file(), -1);
      if (!isSynced && loss != Loss.ALL_UNSYNCED) {
        applyPartly(state, write);
      }
    } else if (change instanceof Resize resize) {
      isSynced = at < syncedFiles.getOrDefault(resize.file(), -1)
          || loss != Loss.ALL_UNSYNCED && random.nextBoolean() && !cutOff.contains(folderOf.get(resize.file()));
    } else if (change instanceof Enter enter) {
      isSynced = isNameKept(enter.folder(), at, loss);
    } else if (change instanceof Remove remove) {
      isSynced = isNameKept(remove.folder(), at, loss);
    } else if (change instanceof Rename rename) {
      isSynced = isNameKept(rename.to(), at, loss);
    } else {
      isSynced = false;
    }
    if (isSynced) {
      state.apply(change);
    } else if (journaled.contains(folderOfName(change))) { // the journal has later truncations behind it
      cutOff.add(folderOfName(change));
    }
  }

  /** A journal keeps the order of what it writes: if the change of a name is lost, so are all later ones there. */
  private boolean isNameKept(int folder, int at, Loss loss) {
    if (at <= keptUntil) {
      return true;
    }
    int synced = syncedFolders.getOrDefault(folder, -1);
    if (at < synced || loss != Loss.SOME_UNSYNCED) {
      return at < synced;
    }
    int last = keptNames.computeIfAbsent(folder, key -> lastKept(key, synced));
    return at <= last;
  }

  private int lastKept(int folder, int synced) {
    int[] unsynced = new int[changes.size()];
    int count = 0;
    for (int i = synced + 1; i < changes.size(); i++) {
      if (Integer.valueOf(folder).equals(folderOfName(changes.get(i)))) {
        unsynced[count++] = i;
      }
    }
    int kept = random.nextInt(3) == 0 ? count : random.nextInt(count + 1);
    return kept == 0 ? synced : unsynced[kept - 1];
  }

  private void applyPartly(FolderState state, Write write) {
    switch (random.nextInt(4)) {
      case 0 -> { }
      case 1 -> state.apply(write);
      default -> tear(state, write, random.nextBoolean() ? 512 : PAGE_BYTES);
    }
  }

  /** Keeps some sectors. The file may have got its new length all the same, or only a part of it. */
  private void tear(FolderState state, Write write, int sector) {
    int end = write.offset() + write.bytes().length;
    int before = state.bytes(write.file()).length;
    int lastKept = before;
    for (int from = write.offset(); from < end; ) {
      int to = Math.min(end, (from / sector + 1) * sector);
      if (random.nextBoolean()) {
        state.apply(new Write(write.file(), from,
            Arrays.copyOfRange(write.bytes(), from - write.offset(), to - write.offset())));
        lastKept = Math.max(lastKept, to);
      }
      from = to;
    }
    if (end > before && random.nextBoolean()) {
      state.apply(new Resize(write.file(), Math.max(end, lastKept)));
    }
  }
}
