package io.borough;

import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.MessageProducer;
import org.jspecify.annotations.Nullable;

/**
 * Sends bodies to one partition in order: see {@link Borough#sender}. Each body is a request, which is sent when the
 * one before it has succeeded. The first write that fails takes all later writes with it, so that what has taken effect
 * is a prefix of what was written. The class of that first failure says whether its own write may have taken effect.
 *
 * <p>The queue is full with 1 MiB, and beyond 32 MiB a write fails with {@code OVERLOADED}. Each body counts as 1 KiB
 * besides its own bytes. Thread: any.
 *
 * @param <T> the bodies, of any type that an exposed address takes
 */
public interface PartitionSender<T extends @Nullable Object> extends MessageProducer<T>, ItemSink<T> {
  /**
   * Sets the headers of later writes, such as {@code action}. A send timeout other than Vert.x's default becomes the
   * deadline of each of them, from when it leaves the queue.
   *
   * @param options copied
   * @return this
   */
  @Override
  PartitionSender<T> deliveryOptions(DeliveryOptions options);

  /** {@return the name of the partition} */
  @Override
  String address();

  /**
   * Queues a body.
   *
   * @param body copied
   * @return completes when the handler has replied, or the turn has taken effect. The reply is dropped
   */
  @Override
  Future<@Nullable Void> write(T body);

  /**
   * Takes no more writes, as {@link #end()} does.
   *
   * @return completes when all writes have taken effect, or fails as the first of them did
   */
  @Override
  Future<@Nullable Void> close();
}
