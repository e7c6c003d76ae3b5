package io.borough.impl.payload;

import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.flow.SourceClaim;
import io.borough.impl.flow.Sources;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The implementation of {@link Payload}. Used by one thread at a time. */
public final class PayloadValue implements Payload, SentStreams {
  private static final int MAX_STREAMS = 64;
  private static final int MAX_NAME_LENGTH = 128;

  private final Object body;
  private final MultiMap headers;
  private Map<String, ReadStream<Buffer>> streams = Collections.emptyMap(); // most payloads never need a map
  private Map<String, CompletableFuture<Void>> outcomes; // of the streams; null until needed; guarded by this
  private Object tree; // of a body that is JSON text, once it was asked for; its holder may have changed it
  private PayloadItems items; // null until a stream is read as objects
  private Consumer<HandlerException> unhandledItem; // or null
  private AnswerHost answerHost; // null unless a node serves this request
  private boolean answered;
  private boolean reply;
  private JsonReading reading = JsonReading.SENT_UNSEEN;

  public PayloadValue(Object body) {
    this.body = body;
    this.headers = MultiMap.caseInsensitiveMultiMap();
    String contentType = BodyCodec.contentType(body); // refuses a body that cannot be sent
    if (contentType != null) {
      headers.set(HttpHeaders.CONTENT_TYPE, contentType);
    }
  }

  public PayloadValue(Object body, MultiMap headers, Map<String, ? extends ReadStream<Buffer>> streams) {
    this.body = body;
    this.headers = headers;
    if (!streams.isEmpty()) {
      this.streams = new LinkedHashMap<>(streams);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the caller names the type, as with Message.body()
  public <T> T body() {
    if (tree == null && body instanceof JsonText text) {
      tree = text.tree();
    }
    return (T) rawBody();
  }

  @Override
  public Object rawBody() {
    return tree != null ? tree : body;
  }

  @Override
  public <T> T body(Class<T> type) {
    if (body instanceof JsonText text && !type.isAssignableFrom(text.isObject() ? JsonObject.class : JsonArray.class)
        && (tree == null || tree.equals(text.tree()))) {
      return type.cast(convert(text, type)); // only the text has the zeros of 12.30
    }
    Object value = body();
    return type.cast(value == null || type.isInstance(value) ? value : convert(value, type));
  }

  private Object convert(Object json, Class<?> type) {
    try {
      return JsonValues.fromValue(json, type, reading);
    } catch (IllegalArgumentException e) {
      throw reading == JsonReading.REQUEST ? new UnreadableBody(e) : e;
    }
  }

  /** Sets where the payload comes from, which decides what {@link #body(Class)} refuses. */
  public void setReading(JsonReading origin) {
    reading = origin;
  }

  /** Has the body of a copy read as that of its original, and returns the copy. */
  public static Payload readAlike(Payload copy, Payload original) {
    if (original instanceof PayloadValue known) {
      ((PayloadValue) copy).reading = known.reading;
    }
    return copy;
  }

  @Override
  public MultiMap headers() {
    return headers;
  }

  @Override
  public Payload stream(String name, ReadStream<Buffer> stream) {
    Objects.requireNonNull(stream, "stream");
    if (name == null || name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException("a stream's name has 1 to " + MAX_NAME_LENGTH + " characters: " + name);
    }
    if (streams.containsKey(name)) {
      throw new IllegalArgumentException("there is a stream of this name already: " + name);
    }
    if (streams.size() == MAX_STREAMS) {
      throw new IllegalArgumentException("a payload has at most " + MAX_STREAMS + " streams: " + name);
    }
    streams = streams.isEmpty() ? new LinkedHashMap<>(2) : streams;
    Sources.take(stream);
    if (!SourceClaim.unlessRead(stream, () -> streams.put(name, stream.pause()))) { // nothing flows unasked
      streams.put(name, stream);
    }
    return this;
  }

  @Override
  public ReadStream<Buffer> stream(String name) {
    return streams.get(name);
  }

  @Override
  public <T> ItemStream<T> items(String name, Class<T> type) {
    if (items == null) {
      items = new PayloadItems(this, reply, unhandledItem);
    }
    return items.read(name, type);
  }

  /** Sets what gets the failure of a stream of items without an exception handler, on that stream's context. */
  public void onUnhandledItem(Consumer<HandlerException> listener) {
    unhandledItem = listener;
  }

  /** Sets the node that serves this request. */
  public void setAnswerHost(AnswerHost host) {
    answerHost = host;
  }

  /** Records that {@link ItemAnswers} answer this request, and returns their host. */
  AnswerHost beginAnswers() {
    if (answered) {
      throw new IllegalStateException("answerBatches or answerEach was called for this request already");
    }
    answered = true;
    return answerHost != null ? answerHost : AnswerHost.withoutNode();
  }

  /** Returns whether {@link ItemAnswers} answer this request. */
  public boolean hasItemAnswers() {
    return answered;
  }

  /** Declares the payload a reply. An unreadable item of a reply is no fault of the request. */
  public void markAsReply() {
    reply = true;
  }

  @Override
  public Future<Void> sent(String name) {
    if (!streams.containsKey(name)) {
      throw new IllegalArgumentException("the payload has no stream \"" + name + "\", only " + streams.keySet());
    }
    Context context = Vertx.currentContext();
    return context == null ? Future.fromCompletionStage(outcomeOf(name))
        : Future.fromCompletionStage(outcomeOf(name), context);
  }

  @Override
  public synchronized CompletableFuture<Void> outcomeOf(String name) {
    outcomes = outcomes == null ? new LinkedHashMap<>(2) : outcomes;
    return outcomes.computeIfAbsent(name, first -> new CompletableFuture<>());
  }

  @Override
  public Set<String> streamNames() {
    return streams.isEmpty() ? Collections.emptySet() : Collections.unmodifiableSet(streams.keySet());
  }
}
