package io.borough.impl.codec;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The kinds of classes that deliver values later, and so have no JSON form, with what a service's method does instead.
 * The classes are known by their names, because their libraries may be absent.
 */
public enum AsyncKind {
  STREAM("a stream",
      "Take a List of the items, and write the stream to Borough.sink, which makes a call for each batch. Bytes can"
          + " also go into a blob or to a request handler",
      "Declare ReadStream<T>, ItemStream<T> or Flow.Publisher<T>, or a Future of one. A Multi is a Flow.Publisher,"
          + " and FlowAdapters.toFlowPublisher converts a Flowable or a Flux. ItemStream.of converts a Stream",
      "io.vertx.core.streams.ReadStream", "java.util.concurrent.Flow$Publisher", "org.reactivestreams.Publisher",
      "io.reactivex.rxjava3.core.ObservableSource", "io.reactivex.ObservableSource", "kotlinx.coroutines.flow.Flow",
      "kotlinx.coroutines.channels.ReceiveChannel", "java.util.stream.BaseStream", "java.io.InputStream"),
  DESTINATION("a stream to write to",
      "Return a ReadStream<T> instead, such as the reader() of a Channel",
      "Return the reader() of a Channel as an ItemStream<T>. A caller writes to a service through Borough.sink",
      "io.vertx.core.streams.WriteStream", "java.util.concurrent.Flow$Subscriber", "org.reactivestreams.Subscriber",
      "kotlinx.coroutines.channels.SendChannel", "java.io.OutputStream"),
  FUTURE("a future",
      "Take the value itself",
      "Return the value itself, or Vert.x's Future<T>. Future.fromCompletionStage(stage, Vertx.currentContext())"
          + " converts a CompletionStage, which a Single, a Uni and a Mono can make",
      "io.vertx.core.Future", "io.vertx.core.Promise", "java.util.concurrent.CompletionStage",
      "java.util.concurrent.Future", "io.reactivex.rxjava3.core.SingleSource", "io.reactivex.rxjava3.core.MaybeSource",
      "io.reactivex.rxjava3.core.CompletableSource", "io.reactivex.SingleSource", "io.reactivex.MaybeSource",
      "io.reactivex.CompletableSource", "io.smallrye.mutiny.Uni", "reactor.core.publisher.Mono",
      "kotlinx.coroutines.Job"),
  CONTINUATION("the continuation of a suspending function",
      "Remove suspend, and return Vert.x's Future<T>: vertxFuture { } makes one, and coAwait() awaits it",
      "Return Vert.x's Future<T>",
      "kotlin.coroutines.Continuation"),
  CALLBACK("a callback",
      "Return a Future<T> of the result, or a ReadStream<T> of several",
      "A caller writes to a service through Borough.sink",
      "io.vertx.core.Handler", "io.vertx.core.Completable");

  private final String noun;
  private final String forArgument;
  private final String forResult;
  private final List<String> classes;

  AsyncKind(String noun, String forArgument, String forResult, String... classes) {
    this.noun = noun;
    this.forArgument = forArgument;
    this.forResult = forResult;
    this.classes = List.of(classes);
  }

  /** Returns the kind of a class, or else of its parents; null for an ordinary value. */
  public static AsyncKind of(Class<?> type) {
    Stream<Class<?>> parents = Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(values()).filter(kind -> kind.classes.contains(type.getName())),
        parents.map(AsyncKind::of).filter(Objects::nonNull)).findFirst().orElse(null);
  }

  /** Returns a name with its article. */
  public String noun() {
    return noun;
  }

  /** Returns sentences for the author of a method that returns or takes this kind. */
  public String advice(boolean isResult) {
    return isResult ? forResult : forArgument;
  }
}
