package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.EntryStream;
import io.borough.Partition;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.flow.Sources;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.streams.WriteStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How scans, senders, sinks and files end when their readers and writers pause, fail or leave. */
@NodeTest
class InterruptedStreamsTest {
  @RegisterExtension
  static final StreamsNode NODE = new StreamsNode();

  /** A service for a sink. */
  public interface Log {
    void append(List<String> lines);
  }

  @Test
  void aLoopThatPausesForEachEntryOfAScanPassesAllOnBeforeTheEnd() {
    Partition fruit = NODE.borough().partition("fruit");
    List.of("fig", "kiwi", "plum").forEach(name -> await(fruit.put(Buffer.buffer(name), Buffer.buffer())));
    Channel<String> names = Channel.create();
    EntryStream scan = fruit.scan(new ScanOptions());
    scan.endHandler(end -> names.end()).handler(entry -> {
      scan.pause();
      NODE.borough().partition("basket").put(entry.key(), entry.value())
          .compose(stored -> names.write(entry.key().toString())).onSuccess(written -> scan.resume());
    });
    assertThat(await(names.reader().collect(Collectors.toList()))).containsExactly("fig", "kiwi", "plum");
  }

  @Test
  void aReaderThatFetchesExactlyAllEntriesGetsTheEnd() {
    EntryStream scan = NODE.scan().pause();
    Future<Long> count = scan.collect(Collectors.counting());
    scan.fetch(StreamsNode.STORED);
    assertThat(await(count)).isEqualTo(StreamsNode.STORED);
  }

  @Test
  void theSenderOfAnUndeployedWorkerSendsAllItsWrites() {
    Promise<Void> undeployed = Promise.promise();
    AtomicInteger received = new AtomicInteger();
    NODE.serve("meter", request -> undeployed.future().map(now -> Payload.of("" + received.incrementAndGet())));
    Promise<Void> ended = Promise.promise();
    AtomicReference<PartitionSender<String>> made = new AtomicReference<>();
    String id = await(NODE.vertx().deployVerticle(context -> {
      PartitionSender<String> sender = NODE.borough().sender("meter");
      IntStream.range(0, 200).forEach(number -> sender.write("reading " + number));
      sender.end().onComplete(ended);
      made.set(sender);
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setWorkerPoolName("meters")));
    await(NODE.vertx().undeploy(id));
    undeployed.complete();
    await(made.get().end());
    await(ended.future());
    assertThat(received).hasValue(200);
  }

  @Test
  void whatAHandlersStreamsRefuseIsNoRejectionOfItsRequest() {
    NODE.serve("careless", request -> request.partition().put(Buffer.buffer("key"), Buffer.buffer()).compose(put -> {
      WriteStream<String> sink = NODE.borough().sink(Log.class, "log", Log::append);
      return switch (request.payload().<String>body()) {
        case "null" -> sink.write(null);
        case "end" -> sink.write(null).transform(refused -> sink.end());
        case "late" -> sink.end().compose(ended -> sink.write("late"));
        case "size" -> sink.setWriteQueueMaxSize(0).end();
        default -> NODE.borough().sender("log").write(new Object());
      };
    }).mapEmpty());
    List<ErrorCode> codes = new ArrayList<>();
    for (String fault : List.of("null", "end", "late", "size", "sender")) {
      codes.add(failureCode(NODE.borough().request("careless", Payload.of(fault))));
    }
    assertThat(codes).containsOnly(ErrorCode.HANDLER_FAILED);
  }

  /** A file logs the failure of a read that its close has cut off, unless it has an exception handler. */
  @Test
  void aReleasedFileKeepsAHandlerForTheReadThatItsCloseCutsOff() {
    List<Boolean> handlers = new ArrayList<>(); // no real file can be held within a read
    Sources.release((AsyncFile) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {AsyncFile.class},
        (file, method, arguments) -> {
          if (method.getName().equals("exceptionHandler")) {
            handlers.add(arguments[0] instanceof Handler);
          }
          return file;
        }), ErrorCode.STREAM_RESET.failure("cancelled"));
    assertThat(handlers).endsWith(true);
  }
}
