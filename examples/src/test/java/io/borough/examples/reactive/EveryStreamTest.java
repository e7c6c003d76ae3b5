package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.borough.examples.reactive.StreamCases.Ending;
import io.borough.examples.reactive.StreamCases.ReadCase;
import io.borough.examples.reactive.StreamCases.WriteCase;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What every read stream and write stream of the product does. A class without a {@link StreamCases case} fails it. */
@NodeTest
class EveryStreamTest {
  @RegisterExtension
  static final StreamsNode NODE = new StreamsNode();

  private static StreamCases cases;

  @BeforeAll
  static void prepare() {
    cases = new StreamCases(NODE);
  }

  static List<ReadCase> readers() {
    return cases.readers();
  }

  static List<WriteCase> writers() {
    return cases.writers();
  }

  @Test
  void everyStreamClassHasACase() {
    List<String> found = new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/io/borough/examples/"))
        .importPackages("io.borough").stream()
        .filter(type -> !type.isInterface() && !type.getModifiers().contains(JavaModifier.ABSTRACT))
        .filter(type -> type.isAssignableTo(ReadStream.class) || type.isAssignableTo(WriteStream.class))
        .map(JavaClass::getName).map(EveryStreamTest::withoutPackage).toList();
    assertThat(found).containsExactlyInAnyOrderElementsOf(Stream.concat(readers().stream().map(ReadCase::type),
        writers().stream().map(WriteCase::type)).distinct().toList());
  }

  private static String withoutPackage(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  /** The reader pauses for each item, also for the last one, as one does that stores it. */
  @ParameterizedTest
  @MethodSource("readers")
  void aStreamEndsNormallyOnlyIfItIsWholeAndItsReaderHasResumedAfterTheLastItem(ReadCase each) {
    String events = onContext(() -> each.open().apply(stream -> {
      assertThat(withoutPackage(stream.getClass().getName())).isEqualTo(each.type());
      return readWithPauses(stream, each.ending() == Ending.NONE);
    }));
    assertThat(events).matches(switch (each.ending()) {
      case END -> "(item resume ){1,3}end";
      case FAILURE -> "(item resume )*(item )?failure";
      case NONE -> "(item resume ){3}";
    });
    if (each.ending() == Ending.END) {
      long size = Long.parseLong(onContext(() -> each.open().apply(EveryStreamTest::size)));
      assertThat(size).isEqualTo(each.size());
    }
  }

  private static <T> Future<String> readWithPauses(ReadStream<T> stream, boolean endless) {
    StringBuffer events = new StringBuffer();
    Promise<String> done = Promise.promise();
    stream.pause().endHandler(end -> done.tryComplete(events + "end"));
    stream.exceptionHandler(cause -> done.tryComplete(events + "failure"));
    stream.handler(item -> {
      events.append("item ");
      stream.pause();
      NODE.vertx().setTimer(5, stored -> {
        events.append("resume ");
        if (endless && events.length() == "item resume ".length() * StreamCases.COUNT) {
          stream.handler(null);
          done.tryComplete(events.toString());
        }
        stream.resume();
      });
    });
    stream.resume();
    return done.future();
  }

  /** Counts bytes or items, and asks for one at a time. */
  private static <T> Future<String> size(ReadStream<T> stream) {
    long[] size = {0};
    Promise<String> done = Promise.promise();
    stream.pause().exceptionHandler(done::fail).endHandler(end -> done.complete(String.valueOf(size[0])));
    stream.handler(item -> {
      size[0] += item instanceof Buffer bytes ? bytes.length() : 1;
      stream.fetch(1);
    }).fetch(1);
    return done.future();
  }

  @ParameterizedTest
  @MethodSource("writers")
  void aStreamWhoseReceiverHasFailedRefusesWritesAndItsEndAndIsFull(WriteCase each) {
    WriteStream<Buffer> stream = onContext(each.failed());
    assertThat(withoutPackage(stream.getClass().getName())).isEqualTo(each.type());
    assertThat(onContext(() -> fails(stream.write(Buffer.buffer("1"))))).isTrue();
    assertThat(onContext(() -> Future.succeededFuture(stream.writeQueueFull()))).isEqualTo(each.isPublic());
    assertThat(onContext(() -> fails(stream.end()))).isTrue();
  }

  /** A pipe pauses its source when it finds the queue full, also just after it has released that source. */
  @ParameterizedTest
  @MethodSource("writers")
  void aWriterThatWaitsForTheDrainAfterItsWriteLearnsOfTheFailure(WriteCase each) {
    WriteStream<Buffer> stream = onContext(each.failed());
    assertThat(onContext(() -> {
      Future<Void> written = stream.write(Buffer.buffer("1"));
      return !stream.writeQueueFull() ? fails(written)
          : Future.<Void>future(drained -> stream.drainHandler(drained::tryComplete)).compose(now -> fails(written));
    })).isTrue();
  }

  private static Future<Boolean> fails(Future<Void> outcome) {
    return outcome.transform(done -> Future.succeededFuture(done.failed()));
  }

  private static <R> R onContext(Supplier<Future<R>> action) {
    Promise<R> result = Promise.promise();
    cases.context().runOnContext(now -> Future.succeededFuture().compose(ready -> action.get()).onComplete(result));
    return await(result.future());
  }
}
