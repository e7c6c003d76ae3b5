package io.borough.error;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tells which messages may quote an exception of the application or of a library, and so its secrets. A failure that
 * has come from another node or from the disk has no cause any more, so its code or its reason decides.
 *
 * <p>Thread: any.
 */
final class PrivateMessages {
  private static final int MAX_DEPTH = 32; // causes may form a cycle
  private static final Pattern OWN_CLASS = Pattern.compile("io\\.borough\\.(impl|options|verticles)\\..*");

  /** The reasons of the refusals that Borough makes from an exception: of tasks, messages, streams and workflows. */
  private static final Set<String> REASONS = Set.of("TOO_MANY_FAILURES", "UNUSABLE_RESULT", "UNSENDABLE_ITEM",
      "FAULTY_CODE", "UNREADABLE_STATE", "UNCERTAIN_STEP", "UNDO_REFUSED", ErrorCode.HANDLER_REFUSED.name());

  private PrivateMessages() {}

  static boolean isPrivate(BoroughException failure) {
    Throwable quoted = failure;
    for (int depth = 0; depth < MAX_DEPTH && quoted != null; depth++) {
      if (quoted instanceof HandlerException refusal) {
        return REASONS.contains(refusal.reason());
      } else if (quoted instanceof BoroughException known ? mayQuote(known.code()) : !isOwnCheck(quoted)) {
        return true;
      }
      quoted = quotedBy(quoted);
    }
    return quoted != null;
  }

  private static boolean mayQuote(ErrorCode code) {
    return switch (code) {
      case TURN_FAILED, ACTIVATION_FAILED, HANDLER_FAILED, INTERNAL, UNREADABLE_REPLY, STREAM_RESET, VIEW_BEHIND,
          CORRUPT_DATA, STORAGE_FAILED, BACKUP_FAILED -> true;
      default -> false;
    };
  }

  /** Returns whether Borough itself has refused an argument. */
  private static boolean isOwnCheck(Throwable thrown) {
    StackTraceElement[] frames = thrown.getStackTrace();
    return thrown instanceof IllegalArgumentException && frames.length > 0
        && OWN_CLASS.matcher(frames[0].getClassName()).matches();
  }

  /** Returns the nearest cause whose message is a part of a failure's, or null. */
  private static Throwable quotedBy(Throwable failure) {
    Throwable cause = failure.getCause();
    for (int depth = 0; depth < MAX_DEPTH && cause != null; depth++) {
      String text = String.valueOf(cause.getMessage());
      // The beginning is enough, because a long message is cut.
      if (String.valueOf(failure.getMessage()).contains(text.substring(0, Math.min(text.length(), 100)))) {
        return cause;
      }
      cause = cause.getCause();
    }
    return null;
  }
}
