package io.borough.options;

import io.borough.Principal;
import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The options of a request to a partition's handler. */
public final class RequestOptions extends AbstractOptions<RequestOptions> {
  /** 5,000 ms: two elections of the default length fit in it, so that a request outlasts the failure of a leader. */
  public static final long DEFAULT_TIMEOUT_MS = 5_000;

  /** One hour: for work that takes longer use a stream, or a second request for its result. */
  public static final long MAX_TIMEOUT_MS = 3_600_000;

  /** 0, for none: a stream may rightly be silent for long, as that of a subscription is. */
  public static final long DEFAULT_IDLE_TIMEOUT_MS = 0;

  /** False: calling a handler twice may do harm. */
  public static final boolean DEFAULT_IDEMPOTENT = false;

  /** Empty: the node chooses an id for each request. */
  public static final String DEFAULT_REQUEST_ID = "";

  /** False: a request may change the partition. */
  public static final boolean DEFAULT_READ = false;

  private static final OptionSchema SCHEMA = new OptionSchema();
  private static final Option<Long> TIMEOUT_MS = SCHEMA.int64("timeoutMs", DEFAULT_TIMEOUT_MS, 1, MAX_TIMEOUT_MS);
  private static final Option<Long> IDLE_TIMEOUT_MS =
      SCHEMA.int64("idleTimeoutMs", DEFAULT_IDLE_TIMEOUT_MS, 0, MAX_TIMEOUT_MS);
  private static final Option<Boolean> IDEMPOTENT = SCHEMA.flag("idempotent", DEFAULT_IDEMPOTENT);
  private static final Option<String> REQUEST_ID = SCHEMA.verbatim("requestId", DEFAULT_REQUEST_ID, 64);
  private static final Option<Boolean> READ = SCHEMA.flag("read", DEFAULT_READ);
  private static final Option<MultiMap> HEADERS = SCHEMA.headers("headers");

  private Principal principal; // no row of the schema: JSON may come from a caller, and goes into logs
  private boolean principalSet;
  private boolean timeoutSet;

  /** Makes the default options. */
  public RequestOptions() {
    super(SCHEMA);
  }

  /**
   * Copies options, with their headers.
   *
   * @param other what to copy
   */
  public RequestOptions(RequestOptions other) {
    super(other);
    principal = other.principal;
    principalSet = other.principalSet;
    timeoutSet = other.timeoutSet;
  }

  /**
   * Reads options from JSON; a field that is left out or null keeps its default.
   *
   * @param json an object as {@link #toJson()} makes; a header's value is text or an array of texts
   * @throws IllegalArgumentException when a field is unknown, of another type or out of range; the message names it
   */
  public RequestOptions(JsonObject json) {
    super(SCHEMA, json);
    timeoutSet = json.getValue(TIMEOUT_MS.name()) != null;
  }

  /** {@return the deadline of the reply; milliseconds from the call} */
  public long getTimeoutMs() {
    return get(TIMEOUT_MS);
  }

  /**
   * Returns whether a timeout was set, by {@link #setTimeoutMs} or by JSON. Otherwise each call has its own default:
   * five seconds for a request, 30 for an exchange, a sink and a sender, and what a route has without options. {@link
   * #toJson()} always writes a timeout.
   *
   * @return false by default
   */
  public boolean hasTimeout() {
    return timeoutSet;
  }

  /**
   * Sets the deadline of the reply. Past it the request fails, with {@code TIMEOUT} when a handler may have been
   * called. The streams of the reply may flow for longer. For a long upload see {@link #setIdleTimeoutMs}.
   *
   * @param timeoutMs milliseconds from the call, 1 to 3,600,000; 5,000 by default, but see {@link #hasTimeout}
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public RequestOptions setTimeoutMs(long timeoutMs) {
    set(TIMEOUT_MS, timeoutMs);
    timeoutSet = true;
    return this;
  }

  /** {@return for how many milliseconds the request's streams may make no progress; 0, the default, for no limit} */
  public long getIdleTimeoutMs() {
    return get(IDLE_TIMEOUT_MS);
  }

  /**
   * Lets the request last for as long as its streams make progress, and fails it when they stall. Progress is a buffer
   * that is sent or read, on any stream of the request or its reply.
   *
   * <p>While a stream of the request is open at the handler, the deadline of both sides is this long after the last
   * progress. Before and after that it is the later of that time and {@link #setTimeoutMs}. After the reply, all open
   * streams fail with {@code STREAM_RESET} when none has made progress for this long. An actor's turn still ends after
   * {@code turnTimeoutMs}.
   *
   * @param idleTimeoutMs milliseconds, at most 3,600,000; 0, the default, for a fixed deadline
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public RequestOptions setIdleTimeoutMs(long idleTimeoutMs) {
    return set(IDLE_TIMEOUT_MS, idleTimeoutMs);
  }

  /** {@return whether the handler may be called more than once for the request; false by default} */
  public boolean isIdempotent() {
    return get(IDEMPOTENT);
  }

  /**
   * Sets whether the handler may be called more than once. An idempotent request is sent again, within its deadline,
   * also when its node failed or lost its leadership after it was sent, or when its handler has failed for that
   * reason. Other requests are sent again only when no handler was called. A request whose streams have begun to flow
   * is never sent again. Requests that are open together have no order.
   *
   * @param idempotent whether to do the same twice does no harm
   * @return this
   */
  public RequestOptions setIdempotent(boolean idempotent) {
    return set(IDEMPOTENT, idempotent);
  }

  /** {@return the request's id; empty by default, which has the node choose one} */
  public String getRequestId() {
    return get(REQUEST_ID);
  }

  /**
   * Names the request, for an application that may send it again itself, for example after its own restart. A {@link
   * io.borough.PartitionActor} runs a turn with writes once for each id: for ten minutes the same request gets the
   * stored reply, with the header {@code borough-replayed}, and another body or another principal fails with {@code
   * REQUEST_ID_REUSED}. Handlers of other kinds are only told the id: {@link io.borough.Call#id}.
   *
   * @param requestId at most 64 bytes of UTF-8 without control characters, unique within the partition; empty or null
   *     to have the node choose one
   * @return this
   */
  public RequestOptions setRequestId(@Nullable String requestId) {
    return set(REQUEST_ID, requestId == null ? DEFAULT_REQUEST_ID : requestId);
  }

  /** {@return on whose behalf the request is made; null by default} */
  public @Nullable Principal getPrincipal() {
    return principal;
  }

  /** {@return whether the request gets the principal of its turn; true until {@link #setPrincipal}} */
  public boolean inheritsPrincipal() {
    return !principalSet;
  }

  /**
   * Sets on whose behalf the request is made: see {@link io.borough.Call#principal}. The options' JSON neither has nor
   * sets it.
   *
   * @param principal null for nobody, also in a turn that has a principal
   * @return this
   */
  public RequestOptions setPrincipal(@Nullable Principal principal) {
    this.principal = principal;
    principalSet = true;
    return this;
  }

  /** {@return whether the request only reads; false by default} */
  public boolean isRead() {
    return get(READ);
  }

  /**
   * Sets whether the request only reads. Then {@link io.borough.PartitionActor#read} answers it, beside other reads,
   * and nothing goes to the log. The reply reflects every write that was acknowledged before the request was sent.
   * Fails with {@code NO_HANDLER} for a partition without actors, because a request handler could write.
   *
   * @param read whether to read
   * @return this
   */
  public RequestOptions setRead(boolean read) {
    return set(READ, read);
  }

  /**
   * Returns further headers of the request. Each replaces the payload's header of the same name.
   *
   * @return the headers themselves, empty at first, whose names have no case
   */
  public MultiMap getHeaders() {
    return get(HEADERS);
  }

  /**
   * Sets all further headers at once.
   *
   * @param headers copied
   * @return this
   */
  public RequestOptions setHeaders(MultiMap headers) {
    Objects.requireNonNull(headers, "headers");
    if (headers != getHeaders()) {
      getHeaders().setAll(headers);
    }
    return this;
  }

  /**
   * Adds a header. If a name is added twice, the receiver's {@code get} returns the last value, and its {@code getAll}
   * returns both.
   *
   * @param name its name
   * @param value its value; added to those it has
   * @return this
   */
  public RequestOptions addHeader(String name, String value) {
    getHeaders().add(name, value);
    return this;
  }
}
