package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.EntryStream;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.junit5.BoroughTest;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.reactivestreams.FlowAdapters;

/** The Java code of docs/guide/reactive.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@SmokeTest
class ReactiveRecipeTest {
  record Reading(int celsius) {}

  record Alarm(String text) {}

  static final class Alarms extends RequestVerticle {
    // snippet: reactive-handler
    @Override
    protected Future<Payload> handle(Request request) {
      Multi<Alarm> alarms = Multi.createFrom().publisher(request.payload().items("body", Reading.class).toPublisher())
          .filter(reading -> reading.celsius() > 90)
          .map(reading -> new Alarm(reading.celsius() + " degrees"));
      return Future.succeededFuture(Payload.of(null).items("body", Alarm.class, ItemStream.of(alarms)));
    }
    // end
  }

  @Test
  void rxJavaAndMutinyReadAndWriteStreams(Borough borough) {
    for (String name : List.of("apple", "fig", "kiwi", "plum")) {
      await(borough.partition("fruit").put(Buffer.buffer(name), Buffer.buffer("ripe")));
    }
    // snippet: reactive-scan
    EntryStream scan = borough.partition("fruit").scan(new ScanOptions());
    Single<List<String>> names = Flowable.fromPublisher(FlowAdapters.toPublisher(scan.toPublisher()))
        .map(entry -> entry.key().toString())
        .take(3) // closes the scan
        .toList();
    // end
    assertThat(names.blockingGet()).containsExactly("apple", "fig", "kiwi");

    await(borough.deploy("boiler/*", Alarms::new, new DeploymentOptions()));
    // snippet: reactive-caller
    Flowable<Reading> readings = Flowable.just(70, 95, 80).map(Reading::new);
    Payload request = Payload.of(null)
        .items("body", Reading.class, ItemStream.of(FlowAdapters.toFlowPublisher(readings)));
    Flowable<Alarm> alarms = Single.fromCompletionStage(borough.request("boiler/7", request).toCompletionStage())
        .flatMapPublisher(reply -> FlowAdapters.toPublisher(reply.items("body", Alarm.class).toPublisher()));
    // end
    assertThat(alarms.blockingIterable()).containsExactly(new Alarm("95 degrees"));

    // snippet: reactive-uni
    Uni<Buffer> state = Uni.createFrom()
        .completionStage(() -> borough.partition("fruit").get(Buffer.buffer("fig")).toCompletionStage());
    // end
    assertThat(state.await().atMost(Futures.PATIENCE)).hasToString("ripe");
  }
}
