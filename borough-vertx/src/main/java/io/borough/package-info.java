/**
 * Borough's API: replicated partitions, and code that runs next to their data.
 *
 * <p>{@link Borough} is a node, through which an application deploys and calls. Its settings are {@link
 * io.borough.options.BoroughOptions}. A Vert.x application starts it with a {@link ConfiguredBoroughVerticle}, or with
 * a {@link BoroughVerticle} if its code builds the options. {@link ClusteredVertx} builds its clustered Vert.x.
 *
 * <p>Borough has three uses. If in doubt, write a service.
 *
 * <ol>
 *   <li><b>The store</b> is for keys and values, from any node. A {@link Partition} holds those of one name.
 *   <li><b>A handler</b> is for streams of bytes, or of items that carry their own key. It is a {@link
 *       RequestVerticle}, which gets each {@link Request} on the node that leads its partition, and replies with a
 *       {@link Payload}. Its reads and writes are not atomic. A caller's {@link Exchange} with it outlives that node.
 *   <li><b>A service</b> is for state that changes atomically, and for web pages. It is an interface of the
 *       application, which a {@link ServiceActor} implements for one partition, with its state in a {@link Value} or a
 *       {@link Table}. Each call is a {@link Turn}, whose writes, timers, messages and tasks take effect together.
 * </ol>
 *
 * <p>A handler or an actor refuses a call with a {@link io.borough.error.HandlerException}, which its caller gets.
 *
 * <p>These are all types of the package, by task:
 *
 * <dl>
 *   <dt>A node</dt>
 *   <dd>{@link Borough}, {@link BoroughVerticle}, {@link ConfiguredBoroughVerticle}, {@link ClusteredVertx}</dd>
 *   <dt>Services</dt>
 *   <dd>{@link ServiceActor}, {@link Turn}, {@link ReadTurn}, {@link Shared}, {@link Internal},
 *       {@link Call}, {@link ServiceCall}, {@link Deactivation}</dd>
 *   <dt>State</dt>
 *   <dd>{@link Value}, {@link Table}, {@link TableRange}, {@link Page}, {@link StateDeclaration},
 *       {@link ValueDeclaration}, {@link TableDeclaration}</dd>
 *   <dt>Timers and schedules</dt>
 *   <dd>{@link Timer}, {@link Cron}</dd>
 *   <dt>Messages</dt>
 *   <dd>{@link OutgoingMessage}, {@link OutboxMessage}, {@link OutboxSummary}, {@link DeadLetter}, {@link Question},
 *       {@link Answer}, {@link MessageFailure}</dd>
 *   <dt>Tasks</dt>
 *   <dd>{@link Task}, {@link StartedTask}, {@link TaskFailure}, {@link TaskResult}, {@link TaskInfo},
 *       {@link BlockingCall}, {@link BlockingRun}</dd>
 *   <dt>Streams</dt>
 *   <dd>{@link ItemStream}, {@link ItemSink}, {@link Channel}, {@link Exchange}</dd>
 *   <dt>Subscriptions</dt>
 *   <dd>{@link Subscribers}, {@link Subscription}</dd>
 *   <dt>Change feeds</dt>
 *   <dd>{@link ChangeOptions}, {@link ChangeCursor}, {@link TypedChangeStream}, {@link TypedChange},
 *       {@link ChangeStream}, {@link Change}</dd>
 *   <dt>Views</dt>
 *   <dd>{@link View}, {@link ViewFunction}, {@link ViewRow}, {@link ViewPage}, {@link ViewTotals},
 *       {@link ViewGroups}, {@link ViewReading}</dd>
 *   <dt>Changing an application</dt>
 *   <dd>{@link MethodName}, {@link AddedParameter}, {@link Migration}</dd>
 *   <dt>Identity and interceptors</dt>
 *   <dd>{@link Principal}, {@link Interceptor}, {@link Invocation}</dd>
 *   <dt>The event bus</dt>
 *   <dd>{@link ExposedAddress}, {@link PartitionSender}</dd>
 *   <dt>Operating a cluster</dt>
 *   <dd>{@link Admin}</dd>
 *   <dt>The store: keys and values without an actor</dt>
 *   <dd>{@link Partition}, {@link TypedPartition}, {@link Entry}, {@link TypedEntry}, {@link WriteBatch},
 *       {@link Transaction}, {@link BlobStream}, {@link ScanOptions}, {@link KeyRange}, {@link Listing},
 *       {@link EntryStream}, {@link TypedEntryStream}, {@link EntryIterator}</dd>
 *   <dt>Actors and tasks without an interface</dt>
 *   <dd>{@link PartitionActor}, {@link Payload}, {@link TypedTurn}, {@link TypedReadTurn}, {@link TaskFunction}</dd>
 *   <dt>Request handlers, which run without turns</dt>
 *   <dd>{@link RequestVerticle}, {@link Request}</dd>
 * </dl>
 *
 * <p>The implementation is in {@code io.borough.impl} (the calling side) and, in the module borough-verticles, in
 * {@code io.borough.verticles} (what a data node runs). The page {@code docs/internals/core.md} of the source follows a
 * write, a read and a request through their classes.
 *
 * <p>Borough implements the interfaces that it hands out, such as {@link Borough}, {@link Partition} and {@link Turn},
 * and a release may add methods to them.
 *
 * <p>Threads: every interface here may be used from any thread. A future that a method returns completes on the
 * caller's context: the one current when the method was called, or a new one where the caller had none. Where
 * its documentation says so, an object's handlers are called, and its futures complete, on the context that made it.
 *
 * <p>Failures: a method that returns a future never throws; its future fails with a {@link
 * io.borough.error.BoroughException}. Methods that only collect settings throw {@link IllegalArgumentException} at
 * once. Borough neither copies nor changes buffers that are passed in: do not change them before the future has
 * completed, nor those of a stream before it has ended. Buffers that Borough returns may be shared: copy one before
 * changing it.
 */
@NullMarked
package io.borough;

import org.jspecify.annotations.NullMarked;
