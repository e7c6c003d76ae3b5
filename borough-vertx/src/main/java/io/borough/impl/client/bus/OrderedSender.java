package io.borough.impl.client.bus;

import io.borough.ItemSink;
import io.borough.PartitionSender;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.request.OrderedRequests;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.OrderedWriter;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.eventbus.DeliveryOptions;
import java.util.List;

/**
 * A sender with one open request at a time. The router repeats a turn until its outcome is known, so the order holds
 * across failovers and splits. Thread: any.
 */
final class OrderedSender<T> implements PartitionSender<T> {
  private final BusHost host;
  private final String partition;
  private final OrderedRequests requests;
  private final OrderedWriter<Written<T>, BusRequest> writer;
  private volatile DeliveryOptions delivery = new DeliveryOptions();

  private record Written<T>(T body, DeliveryOptions delivery) {}

  OrderedSender(BusHost host, String partition, RequestOptions options) {
    this.host = host;
    this.partition = partition;
    this.requests = new OrderedRequests(host.vertx(), host.ticker(),
        (name, payload, own) -> host.request(new BusRequest(name, payload, own), RunPlace.SEQUENTIAL), partition,
        options);
    refuseId(options.getHeaders());
    this.writer = new OrderedWriter<>(CallerContext.of(host.vertx()), host.budget().writeQueues(),
        "the sender to partition " + partition, new Requests(), 1, Integer.MAX_VALUE);
  }

  private final class Requests implements OrderedWriter.Target<Written<T>, BusRequest> {
    @Override
    public BusRequest encode(Written<T> written) {
      RequestOptions own = requests.options();
      if (written.delivery().getSendTimeout() != DeliveryOptions.DEFAULT_TIMEOUT) {
        own.setTimeoutMs(Math.min(written.delivery().getSendTimeout(), RequestOptions.MAX_TIMEOUT_MS));
      }
      MultiMap headers = MultiMap.caseInsensitiveMultiMap().addAll(own.getHeaders());
      own.getHeaders().clear();
      MultiMap given = written.delivery().getHeaders();
      if (given != null) {
        given.names().forEach(name -> headers.set(name, given.getAll(name)));
      }
      if (!headers.getAll(BusRequest.PARTITION).stream().allMatch(partition::equals)) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the header \"partition\" names another one than " + partition);
      }
      return BusValues.request(host, partition, written.body(), headers, own);
    }

    @Override
    public int bytes(BusRequest request) {
      return (int) Math.min(1 << 30, request.heldBytes());
    }

    @Override
    public Future<?> send(List<BusRequest> one) {
      return requests.send(one.get(0).payload(), one.get(0).options());
    }
  }

  @Override
  public PartitionSender<T> deliveryOptions(DeliveryOptions next) {
    refuseId(next.getHeaders());
    delivery = new DeliveryOptions(next);
    return this;
  }

  private static void refuseId(MultiMap ofAllWrites) {
    if (ofAllWrites != null && ofAllWrites.contains(BusRequest.REQUEST_ID)) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("all writes of the sender would have one request id:"
          + " give each write its own header " + BusRequest.REQUEST_ID));
    }
  }

  @Override
  public String address() {
    return partition;
  }

  @Override
  public Future<Void> write(T body) {
    return write(body, delivery);
  }

  @Override
  public Future<Void> write(T body, DeliveryOptions own) {
    return writer.write(new Written<>(body, own == null ? delivery : own));
  }

  @Override
  public Future<Void> close() {
    return end();
  }

  @Override
  public Future<Void> end() {
    return writer.end();
  }

  @Override
  public boolean writeQueueFull() {
    return writer.writeQueueFull();
  }

  @Override
  public ItemSink<T> setWriteQueueMaxSize(int maxItems) {
    writer.setWriteQueueMaxSize(maxItems);
    return this;
  }

  @Override
  public ItemSink<T> drainHandler(Handler<Void> handler) {
    writer.drainHandler(handler);
    return this;
  }

  @Override
  public ItemSink<T> exceptionHandler(Handler<Throwable> handler) {
    writer.exceptionHandler(handler);
    return this;
  }
}
