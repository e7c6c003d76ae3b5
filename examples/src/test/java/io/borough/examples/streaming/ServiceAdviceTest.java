package io.borough.examples.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.EntryStream;
import io.borough.ItemStream;
import io.borough.ServiceActor;
import io.borough.error.RejectedException;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.UnitTest;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A method with a type of a reactive library is refused with what its author can do instead. */
@UnitTest
class ServiceAdviceTest {
  interface Returns<T> {
    T fetch();
  }

  interface Takes<T> {
    void fetch(T argument);
  }

  interface OfSingle extends Returns<Single<String>> {}

  interface OfCompletable extends Returns<Completable> {}

  interface OfUni extends Returns<Future<Uni<String>>> {}

  interface OfStage extends Returns<CompletionStage<String>> {}

  interface OfFlowable extends Returns<Flowable<String>> {}

  interface OfMulti extends Returns<Multi<String>> {}

  /** As JSON, it would arrive without its items. */
  record Ticker(String name) implements Flow.Publisher<String> {
    @Override
    public void subscribe(Flow.Subscriber<? super String> subscriber) {}
  }

  interface OfTicker extends Returns<Ticker> {}

  interface OfEntries extends Returns<EntryStream> {}

  interface OfChannel extends Returns<Channel<String>> {}

  interface OfWriteStream extends Returns<WriteStream<String>> {}

  interface OfStreams extends Returns<List<ReadStream<String>>> {}

  interface WithStream extends Takes<ItemStream<String>> {}

  interface WithPublisher extends Takes<Flow.Publisher<String>> {}

  interface WithChannel extends Takes<Channel<String>> {}

  interface WithHandler extends Takes<Handler<String>> {}

  @TempDir
  private Path folder;

  @SuppressWarnings("unchecked") // no actor is made
  private static void assertAdvised(String advice, Class<?>... services) {
    for (Class<?> service : services) {
      Future<String> deployed = Borough.create(new BoroughOptions().setRole(Role.CLIENT))
          .deployService("any/*", (Class<ServiceActor>) service, () -> null, new DeploymentOptions());
      assertThat(deployed.cause()).as(service.getName()).isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("fetch", advice).hasMessageNotContaining("@Json");
    }
  }

  @Test
  void eachKindHasItsAdvice() {
    assertAdvised("Vert.x's Future<T>", OfSingle.class, OfCompletable.class, OfUni.class, OfStage.class);
    assertAdvised("Flow.Publisher<T>", OfFlowable.class, OfMulti.class, OfEntries.class, OfTicker.class);
    assertAdvised("reader()", OfChannel.class, WithChannel.class);
    assertAdvised("Borough.sink", WithStream.class, WithPublisher.class, OfWriteStream.class);
    assertAdvised("Return a Future<T>", WithHandler.class);
    assertAdvised("is a stream, which cannot be a part of a JSON value", OfStreams.class);
  }

  /** The build has no Kotlin, so this compiles the signature that Kotlin gives a suspending function. */
  @Test
  void aSuspendingFunctionIsToldToReturnAFuture() throws Exception {
    Path source = Files.writeString(folder.resolve("Suspends.java"), """
        package kotlin.coroutines;
        interface Continuation<T> { void resumeWith(Object result); }
        interface Suspends { Object fetch(String key, Continuation<? super String> continuation); }
        """);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", folder.toString(), "-d",
        folder.toString(), source.toString())).isZero();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      assertAdvised("Remove suspend", loader.loadClass("kotlin.coroutines.Suspends"));
    }
  }
}
