package io.borough.verticles.backup.store;

import io.borough.error.ErrorCode;
import io.borough.impl.file.QuotedPaths;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the store that a user has named. */
public final class BackupStores {
  private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):/.*", Pattern.DOTALL);
  private static final Pattern WITHOUT_SLASHES = Pattern.compile("(?is)(s3|file):(?!/).*");
  private static final Pattern NEARLY_URI = Pattern.compile("(?is)([^/]*://|s3\\W?//|arn:aws).*");
  private static final int MAX_LINKS = 40; // as in Linux

  private BackupStores() {}

  /**
   * Returns the store of a folder's path or a URI. Connects to nothing.
   *
   * @param option the name of the option or flag, with which a refusal begins
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; {@code PROVIDER_MISSING} for S3 without its
   *     module
   */
  public static BackupStore open(String option, String target) {
    try {
      Path folder = folderOf(target);
      return folder != null ? new FolderStore(folder) : providerOf(option, new URI(target)).open(new URI(target));
    } catch (URISyntaxException e) { // its message has the URI, in which somebody may have put a secret
      throw ErrorCode.INVALID_OPTION.failure(option + ": is no URI: " + e.getReason() + " at index " + e.getIndex());
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_OPTION.failure(option + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns whether a target that {@link #open} accepts is a folder within another one, by its name or through links.
   * Blocks for as long as a mount hangs.
   */
  public static boolean isWithin(String target, Path outer) {
    try {
      Path folder = folderOf(target);
      Path absolute = outer.toAbsolutePath().normalize();
      return folder != null
          && (folder.startsWith(absolute) || resolved(folder, MAX_LINKS).startsWith(resolved(absolute, MAX_LINKS)));
    } catch (URISyntaxException | IOException e) {
      return false; // the first backup will report that the folder cannot be reached
    }
  }

  /** Follows the links of an absolute path, also those to folders that are not created yet. */
  private static Path resolved(Path path, int links) throws IOException {
    if (Files.exists(path) || path.getParent() == null || links == 0) {
      return path.toRealPath();
    }
    return Files.isSymbolicLink(path) ? resolved(path.resolveSibling(Files.readSymbolicLink(path)), links - 1)
        : resolved(path.getParent(), links).resolve(path.getFileName()).normalize();
  }

  /** Returns null for a target that is no folder. */
  private static Path folderOf(String target) throws URISyntaxException {
    Matcher scheme = SCHEME.matcher(target);
    if (target.isEmpty()) {
      throw new IllegalArgumentException("is empty");
    } else if (WITHOUT_SLASHES.matcher(target).matches()) { // it would be a folder on the node's own disk
      throw new IllegalArgumentException("a URI has two slashes after its colon, as s3://bucket/prefix has");
    } else if (!scheme.matches()) {
      requireMeantAsFolder(target);
      return Path.of(target).toAbsolutePath().normalize();
    }
    return scheme.group(1).equalsIgnoreCase("file") ? Path.of(new URI(target)).normalize() : null;
  }

  /** Refuses a mistyped target that would become a relative folder, unless it exists and so may have backups. */
  private static void requireMeantAsFolder(String target) {
    String mistake = QuotedPaths.isQuoted(target)
        ? "begins with a quotation mark, which only a shell removes: write the target without quotes"
        : NEARLY_URI.matcher(target).matches() ? "is neither a folder nor a URI such as s3://bucket/prefix" : null;
    if (mistake != null && !Files.isDirectory(Path.of(target))) {
      throw new IllegalArgumentException(mistake);
    }
  }

  private static BackupStoreProvider providerOf(String option, URI uri) {
    String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
    for (BackupStoreProvider each : ServiceLoader.load(BackupStoreProvider.class,
        BackupStoreProvider.class.getClassLoader())) {
      if (each.scheme().equals(scheme)) {
        return each;
      }
    }
    throw scheme.equals("s3")
        ? ErrorCode.PROVIDER_MISSING.failure(option + ": S3 needs io.borough:borough-s3 on the class path")
        : ErrorCode.INVALID_OPTION.failure(option + ": " + scheme + ": is no kind of target; give a folder, or"
            + " s3://bucket/prefix");
  }
}
