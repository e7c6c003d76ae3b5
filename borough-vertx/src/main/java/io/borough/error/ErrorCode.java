package io.borough.error;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What went wrong. The hundreds digit is the family, which decides what the caller may do next.
 *
 * <p>The numbers travel between nodes of different versions and to HTTP clients: a number is never changed and never
 * reused. A code's {@linkplain #httpStatus() HTTP status} is:
 *
 * <table>
 *   <caption>Codes and HTTP statuses</caption>
 *   <tr><th>status</th><th>codes</th></tr>
 *   <tr><td>400</td><td>every 1xx that is not named below</td></tr>
 *   <tr><td>401, 403</td><td>{@link #UNAUTHORIZED}, {@link #FORBIDDEN}, {@link #ORIGIN_REFUSED}</td></tr>
 *   <tr><td>404</td><td>{@link #NOT_FOUND} (the key), {@link #NO_SUCH_ROUTE} (the path), {@link
 *       #NO_SUCH_VIEW}</td></tr>
 *   <tr><td>405</td><td>{@link #METHOD_NOT_ALLOWED}</td></tr>
 *   <tr><td>409</td><td>{@link #PARTITION_NOT_EMPTY}, {@link #VIEW_NAME_TAKEN}</td></tr>
 *   <tr><td>410</td><td>{@link #COMPACTED}, {@link #ERASED}</td></tr>
 *   <tr><td>412</td><td>{@link #REVISION_MISMATCH}</td></tr>
 *   <tr><td>413</td><td>{@link #VALUE_TOO_LARGE}, {@link #BATCH_TOO_LARGE}, {@link #PAYLOAD_TOO_LARGE}</td></tr>
 *   <tr><td>415</td><td>{@link #CONTENT_TYPE_REFUSED}</td></tr>
 *   <tr><td>416</td><td>{@link #RANGE_NOT_SATISFIABLE}</td></tr>
 *   <tr><td>421</td><td>{@link #HOST_REFUSED}</td></tr>
 *   <tr><td>429</td><td>{@link #OVERLOADED}</td></tr>
 *   <tr><td>its own</td><td>{@link #HANDLER_REFUSED}: that of the {@link HandlerException}</td></tr>
 *   <tr><td>500</td><td>{@link #HANDLER_FAILED}, {@link #TURN_FAILED}, {@link #ACTIVATION_FAILED}, {@link
 *       #IMPORT_INCOMPLETE}, {@link #UNREADABLE_REPLY}, {@link #ANSWER_MISMATCH} and every 4xx</td></tr>
 *   <tr><td>501</td><td>{@link #NO_HANDLER}, {@link #UNSUPPORTED}</td></tr>
 *   <tr><td>503</td><td>every other 2xx</td></tr>
 *   <tr><td>504</td><td>{@link #READ_TIMEOUT} and every other 3xx</td></tr>
 * </table>
 */
public enum ErrorCode {
  // 1xx rejected: nothing was written; change the request

  /** An argument is null, out of range or malformed. */
  INVALID_ARGUMENT(100),
  /** The key's revision is not the one the write expected; the exception carries the current one where it is known. */
  REVISION_MISMATCH(101),
  /** A key is longer than {@code maxKeyBytes}. */
  KEY_TOO_LARGE(102),
  /** A value is longer than {@code maxValueBytes}. */
  VALUE_TOO_LARGE(103),
  /**
   * A batch, with its keys and values, is larger than {@code maxBatchBytes}, or its changes take more than eight times
   * {@code raft.maxEntryBytes} in the store, where each has the partition's name.
   */
  BATCH_TOO_LARGE(104),
  /** The body of a request or reply is too large for one message: send it as a stream. */
  PAYLOAD_TOO_LARGE(105),
  /** A partition's name is not UTF-8 of 1 to 512 bytes. */
  NAME_INVALID(106),
  /** There is no such key, node, shard or dead letter, or a partition has nothing to export. */
  NOT_FOUND(107),
  /** The gateway has no such path. */
  NO_SUCH_ROUTE(108),
  /** The gateway's path does not take this method. */
  METHOD_NOT_ALLOWED(109),
  /** The credentials are missing or wrong. */
  UNAUTHORIZED(110),
  /** The credentials do not allow this. */
  FORBIDDEN(111),
  /** The node that leads the partition's shard has no request handler. */
  NO_HANDLER(112),
  /** An option is out of its range or does not fit another; the message names it. */
  INVALID_OPTION(113),
  /** Another process uses a port that the options name. */
  ADDRESS_IN_USE(114),
  /** The data folder cannot be created, read or written. */
  DATA_DIR_UNUSABLE(115),
  /** Another node uses the data folder. */
  DATA_DIR_IN_USE(116),
  /** A data folder or another node belongs to another cluster, or two clusters of the same name were found. */
  WRONG_CLUSTER(117),
  /** Data or a message was written by a newer version than this one can read. */
  FORMAT_TOO_NEW(118),
  /** The node has left the cluster for good; it cannot be started from its data folder again. */
  NODE_LEFT(119),
  /**
   * A node with role DATA needs borough-verticles on its class path, and one that creates a clustered Vert.x needs
   * Hazelcast.
   */
  PROVIDER_MISSING(120),
  /** An iterator was asked for an entry while an earlier call was open. */
  ITERATOR_BUSY(121),
  /** The node was not started. */
  NOT_STARTED(122),
  /** This node or version does not support the call. */
  UNSUPPORTED(123),
  /** The data folder is a copy of another one. */
  DATA_DIR_COPIED(124),
  /** A node of the same id runs already: one of the two data folders is a copy of the other. */
  NODE_ID_IN_USE(125),
  /** The partition's actor has failed the turn: nothing was written. */
  TURN_FAILED(126),
  /** A turn was used after its end. */
  TURN_OVER(127),
  /** Another request to the partition had the same id: the bodies, methods or streams differ. */
  REQUEST_ID_REUSED(128),
  /** The gateway does not accept the name in the request's Host header: see {@code httpHosts}. */
  HOST_REFUSED(130),
  /** A web page of another origin sent the request. */
  ORIGIN_REFUSED(131),
  /** A browser has sent no JSON to a path of the gateway that takes JSON, or the body has a content coding. */
  CONTENT_TYPE_REFUSED(132),
  /** The request took effect before, and the streams of its reply are not kept: ask for them by another request. */
  REPLY_HAD_STREAMS(133),
  /**
   * Turns wait for one another in a circle, which the message names. The call that has failed never takes effect, and
   * a turn that fails with it has written nothing.
   */
  WOULD_DEADLOCK(134),
  /** The partition's actor could not be activated, now or within the last second: nothing was written. */
  ACTIVATION_FAILED(135),
  /** The node has started since the data folder was in this state, as when a disk snapshot was restored. */
  DATA_DIR_OUTDATED(136),
  /** An import that is too large for one write needs an empty partition. */
  PARTITION_NOT_EMPTY(137),
  /** No replica has the changes after a feed's cursor any more: begin with a snapshot. */
  COMPACTED(138),
  /** A feed's cursor is malformed, is of another partition, prefix or cluster, or lies beyond the last write. */
  INVALID_CURSOR(139),
  /** No node has declared the view, or it was removed. */
  NO_SUCH_VIEW(140),
  /** The partition of a view holds entries that no view has written. */
  VIEW_NAME_TAKEN(141),
  /** A deployment would misread stored state or strand pending work, and has not served. */
  INCOMPATIBLE_SCHEMA(142),
  /**
   * The request took effect before, and its stored reply was erased with its partition, so it has not run again. Or an
   * import may bring erased data back.
   */
  ERASED(143),
  /** The view is declared without totals. */
  NO_TOTALS(144),
  /** The {@code Range} of an HTTP request has no byte of the blob. */
  RANGE_NOT_SATISFIABLE(145),

  // 2xx unavailable: nothing was written; send it again

  /** No replica could take the request, for a reason that has no code of its own. */
  UNAVAILABLE(200),
  /** The replica does not lead its shard, or does not lead it in the term in which the request began. */
  NOT_LEADER(201),
  /** A queue is full. Wait before sending it again. */
  OVERLOADED(202),
  /** The shard has no leader that reaches a majority of its replicas. */
  NO_QUORUM(203),
  /** This node has not learned the ring yet. */
  NO_RING(204),
  /** The node that should answer is not reachable. */
  NODE_UNREACHABLE(205),
  /** The request was routed by a ring of another epoch than that of the answering node. */
  STALE_EPOCH(206),
  /** This node is stopping or has stopped. */
  STOPPED(207),
  /** A read did not finish before its deadline. */
  READ_TIMEOUT(208),
  /** A scan was paused for too long, or its snapshot was lost: begin a new scan. */
  SCAN_EXPIRED(209),
  /** The other side aborted a stream. */
  STREAM_RESET(210),
  /** A frame of a stream, or the connection to the other side, was lost. */
  STREAM_BROKEN(211),
  /** The leader's disk, or those of most replicas, are too full to take writes other than removals. */
  DISK_FULL(212),
  /** The shard has evicted the write's session or the write's result: this attempt wrote nothing. */
  SESSION_EXPIRED(213),
  /** The partition belongs to another shard than the request was sent to: the caller's ring was old. */
  PARTITION_MOVED(214),
  /** A view is stuck or not kept, or did not get the awaited writes or its first rows in time. */
  VIEW_BEHIND(215),

  // 3xx unknown outcome: a write may have happened; read before sending it again

  /** No answer came before the deadline. */
  TIMEOUT(300),
  /** The leader lost its leadership before the write was committed. */
  LEADERSHIP_LOST(301),
  /** The connection to the node that had the write was lost before it answered. */
  CONNECTION_LOST(302),
  /** The request handler failed; the writes that it made before stay. */
  HANDLER_FAILED(303),
  /** An unforeseen failure. */
  INTERNAL(304),
  /** An import of several writes has failed, and the partition has a part of it: drop it, and import again. */
  IMPORT_INCOMPLETE(305),
  /** The request has run, and the caller cannot decode its reply or an item of its stream. */
  UNREADABLE_REPLY(306),
  /** The handler of an exchange has not sent one answer for each item. */
  ANSWER_MISMATCH(307),

  // 4xx storage: a replica's disk or the target of backups failed; an operator must check it

  /** The data read from the disk differs from the data written. */
  CORRUPT_DATA(400),
  /** The disk refused a read or a write. */
  STORAGE_FAILED(401),
  /** The target of backups cannot be read or written, or a backup was not completed; the message names the cause. */
  BACKUP_FAILED(402),

  // 5xx the application's answer

  /** The request handler or the actor has answered with a failure of its own, a {@link HandlerException}. */
  HANDLER_REFUSED(500);

  private static final Map<Integer, ErrorCode> BY_NUMBER = new HashMap<>();

  static { // written only here, so that every thread may read the map
    for (ErrorCode code : values()) {
      BY_NUMBER.put(code.number, code);
    }
  }

  private final int number;

  ErrorCode(int number) {
    this.number = number;
  }

  /**
   * Returns the code of a number that another node has sent.
   *
   * @param number any number
   * @return the code. For a number that this version does not know, the general code of its family ({@link
   *     #INVALID_ARGUMENT}, {@link #UNAVAILABLE}, {@link #INTERNAL}, {@link #STORAGE_FAILED}), so that the exception's
   *     class still says what the caller may do. For a number outside every family, {@link #INTERNAL}
   */
  public static ErrorCode of(int number) {
    ErrorCode known = BY_NUMBER.get(number);
    if (known != null) {
      return known;
    }
    return switch (Math.floorDiv(number, 100)) {
      case 1 -> INVALID_ARGUMENT;
      case 2 -> UNAVAILABLE;
      case 4 -> STORAGE_FAILED;
      default -> INTERNAL;
    };
  }

  /**
   * Makes the failure of a compare-and-put or compare-and-delete.
   *
   * @param current the key's revision, 0 when it is absent
   * @param message the expected and the current revision
   * @return an exception with {@link #REVISION_MISMATCH} that carries the revision
   * @throws IllegalArgumentException when {@code current} is negative
   */
  public static RejectedException mismatch(long current, String message) {
    if (current < 0) {
      throw new IllegalArgumentException("current: " + current + " is negative");
    }
    return new RejectedException(REVISION_MISMATCH, message, current);
  }

  /**
   * Returns the number that stands for this code on the bus and in HTTP answers.
   *
   * @return 100 to 500
   */
  public int number() {
    return number;
  }

  /**
   * Returns the status with which the gateway answers this code. {@link BoroughException#httpStatus()} also knows the
   * status that a handler has chosen.
   *
   * @return 400 to 599, as in the table above
   */
  public int httpStatus() {
    return switch (this) {
      case UNAUTHORIZED -> 401;
      case FORBIDDEN, ORIGIN_REFUSED -> 403;
      case NOT_FOUND, NO_SUCH_ROUTE, NO_SUCH_VIEW -> 404;
      case METHOD_NOT_ALLOWED -> 405;
      case PARTITION_NOT_EMPTY, VIEW_NAME_TAKEN -> 409;
      case COMPACTED, ERASED -> 410;
      case REVISION_MISMATCH -> 412;
      case VALUE_TOO_LARGE, BATCH_TOO_LARGE, PAYLOAD_TOO_LARGE -> 413;
      case CONTENT_TYPE_REFUSED -> 415;
      case RANGE_NOT_SATISFIABLE -> 416;
      case HOST_REFUSED -> 421; // Misdirected Request; 403 would suggest missing credentials
      case OVERLOADED -> 429;
      case HANDLER_FAILED, TURN_FAILED, ACTIVATION_FAILED, IMPORT_INCOMPLETE, UNREADABLE_REPLY, ANSWER_MISMATCH -> 500;
      case NO_HANDLER, UNSUPPORTED -> 501;
      case READ_TIMEOUT -> 504;
      default -> switch (number / 100) {
        case 1 -> 400;
        case 2 -> 503;
        case 3 -> 504;
        default -> 500; // 4xx: a disk failed, possibly after the write was logged
      };
    };
  }

  /**
   * Makes an exception of this code's family.
   *
   * @param message what happened, with the values; not null
   * @return a new exception, which has a stack trace only for a mistake of the calling code
   */
  public BoroughException failure(String message) {
    return failure(message, null);
  }

  /**
   * Makes an exception of this code's family that keeps its cause.
   *
   * @param message what happened, with the values; not null
   * @param cause what {@link Throwable#getCause()} returns, for the log of the node where it happened; may be null
   * @return a new exception, which has a stack trace only for a mistake of the calling code
   */
  public BoroughException failure(String message, @Nullable Throwable cause) {
    Objects.requireNonNull(message, "message");
    return switch (number / 100) {
      case 1 -> new RejectedException(this, message, cause);
      case 2 -> new UnavailableException(this, message, cause);
      case 3 -> new UnknownOutcomeException(this, message, cause);
      case 5 -> HandlerException.unnamed(message, cause);
      default -> new StorageException(this, message, cause);
    };
  }
}
