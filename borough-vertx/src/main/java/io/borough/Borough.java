package io.borough;

import io.borough.error.RejectedException;
import io.borough.impl.node.BoroughFactory;
import io.borough.impl.node.SharedNode;
import io.borough.impl.recording.ResultCalls;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceProxies;
import io.borough.impl.service.ServiceSupplier;
import io.borough.impl.spi.BlockingFunction;
import io.borough.info.Health;
import io.borough.info.RingInfo;
import io.borough.info.ViewInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * A node: one process's part of a cluster. It holds replicas (role DATA) or only asks (role CLIENT).
 *
 * <p>A Vert.x application starts its node by deploying a {@link BoroughVerticle}, and its verticles find that node by
 * {@link #shared(Vertx)}. A program that starts the node in its {@code main} calls {@code create}, and {@link #close}
 * at its end.
 *
 * <p>An application deploys its services on every data node, and calls them from any node. Here {@code Counter} is an
 * interface of the application, and {@code CounterActor} is a {@link ServiceActor} that implements it:
 *
 * <pre>{@code
 * try (var node = Borough.create()) {
 *   node.start(() -> node.deployService("counter/*", Counter.class, CounterActor::new)).await();
 *   IO.println(node.service(Counter.class, "counter/visitors").add(1));
 * }
 * }</pre>
 *
 * <p>Thread: any. Futures complete on the caller's context; every failure is a {@link
 * io.borough.error.BoroughException}. The handlers set here are called on a context of the node.
 */
public interface Borough extends AutoCloseable {
  /**
   * Makes a single node, as {@link #create(BoroughOptions)} does with the transport {@link Transport#SOCKETS} and no
   * other option. It keeps its data in the folder {@code borough-data}, listens only on the loopback address, needs no
   * Hazelcast, and reads no configuration. Does no I/O.
   *
   * @return a node that was not started
   * @throws io.borough.error.RejectedException as {@link #create(BoroughOptions)} does
   */
  static Borough create() {
    return create(new BoroughOptions().setTransport(Transport.SOCKETS));
  }

  /**
   * Makes a node on the application's Vert.x. Does no I/O. Stopping the node leaves {@code vertx} open; closing {@code
   * vertx} undeploys the application's verticles and then stops the node, as {@link #stop()} says.
   *
   * <p>On a Vert.x that is not clustered the nodes connect by sockets: {@code port} is this node's, and {@code base}
   * names those of others. Nodes of one cluster name on the same Vert.x find each other without {@code base}. On a
   * clustered Vert.x they use its event bus. {@link BoroughOptions#setTransport} chooses otherwise.
   *
   * @param vertx the application's Vert.x, clustered or not
   * @param options the node's settings; copied
   * @return a node that was not started
   * @throws IllegalArgumentException when two options do not fit each other; the message names them
   * @throws io.borough.error.RejectedException {@code PROVIDER_MISSING} when the role is DATA and borough-verticles is
   *     not on the class path; {@code UNSUPPORTED} with a Vert.x before 5.1, a Netty before 4.2 or a Jackson before
   *     2.16
   */
  static Borough create(Vertx vertx, BoroughOptions options) {
    return BoroughFactory.create(vertx, options);
  }

  /**
   * Makes a node that makes its own Vert.x when it starts, and closes it when it stops. Does no I/O.
   *
   * @param options the node's settings; copied
   * @return a node that was not started
   * @throws IllegalArgumentException when two options do not fit each other; the message names them
   * @throws io.borough.error.RejectedException {@code PROVIDER_MISSING} when borough-verticles is not on the class
   *     path, or Hazelcast is not and the transport is the event bus; {@code UNSUPPORTED} with a Vert.x before 5.1, a
   *     Netty before 4.2, a Jackson before 2.16, or on the event bus a Hazelcast before 5.7
   */
  static Borough create(BoroughOptions options) {
    return BoroughFactory.create(options);
  }

  /**
   * Returns the one shared node of a Vert.x, which a {@link BoroughVerticle} runs. Every instance of a verticle may run
   * the same code with it:
   *
   * <ul>
   *   <li>The first call of {@link #start(Supplier)} starts the node, and the others complete or fail with that start.
   *   <li>A deployment, or a call of {@link #turns} or {@link #task}, that repeats an earlier one gets its result and
   *       changes nothing. It repeats it when it has the same pattern or name, equal options, and a supplier or
   *       function of the same class, as lambdas have that stand at the same place in the source. So only the first
   *       instance's lambda is used, by all threads. Any other deployment of a pattern that is taken fails with {@code
   *       INVALID_ARGUMENT}.
   *   <li>The node's deployments belong to the Vert.x, and stay when the verticle that has made them is undeployed.
   *       {@link #stop()} stops the node for all instances, so a verticle does not call it.
   * </ul>
   *
   * @param vertx the application's Vert.x
   * @return the node, which may not have started yet
   * @throws io.borough.error.BoroughException {@code NOT_STARTED} when the Vert.x has no shared node
   */
  static Borough shared(Vertx vertx) {
    return SharedNode.of(vertx);
  }

  /**
   * Starts the node: it founds a cluster, joins a cluster, or restarts with the data in its folder.
   *
   * <p>With an empty data folder and no {@code base}, the node waits until every node of its Vert.x, or of its
   * Vert.x cluster, has announced itself; then it joins their cluster, or founds one when there is none. With an empty
   * data folder and a {@code base}, it joins the cluster of the nodes named there. It founds a cluster only when all
   * nodes with the same {@code base} are empty and it is the first of them. With data in its folder it keeps its node
   * id and its place in the cluster.
   *
   * <p>Completes when the node is UP in the ring and serves calls. Within {@code startTimeoutMs} it also waits to lead
   * the shards of which it has the only replica, so a single node is ready then. Fails when it is not UP within {@code
   * startTimeoutMs}, or at once with {@link io.borough.error.RejectedException}: {@code INVALID_OPTION}, {@code
   * ADDRESS_IN_USE}, {@code DATA_DIR_UNUSABLE}, {@code DATA_DIR_IN_USE}, {@code DATA_DIR_COPIED}, {@code
   * DATA_DIR_OUTDATED}, {@code NODE_ID_IN_USE}, {@code WRONG_CLUSTER}, {@code FORMAT_TOO_NEW}, {@code NODE_LEFT}. Fails
   * with {@link io.borough.error.UnavailableException} {@code STOPPED} when the node is stopped, or its Vert.x closed,
   * before it is UP. A node that failed to start holds no port, no lock and no thread, and needs no {@link #stop()}.
   *
   * @return the same future at every call, until the node was stopped
   */
  Future<@Nullable Void> start();

  /**
   * Starts the node as {@link #start()} does, with its handlers and actors: a data node enters the ring, leads shards
   * and is ready only when they are deployed. So they must not wait for a call to the cluster while they start. On
   * a Vert.x of the application's own they stay deployed when the node stops, or fails to start.
   *
   * @param deployments called once, on the caller's context, when {@link #deploy} and {@link #deployActor} may be
   *     called; on a client, and on a node that was started before, when that start has completed. For a caller
   *     without a context it is called on an event loop, and must not block
   * @return as {@link #start()}; fails also when the deployments do, whose time counts towards {@code startTimeoutMs},
   *     and with {@code INCOMPATIBLE_SCHEMA} when they would misread stored state or strand pending work
   */
  default Future<@Nullable Void> start(Supplier<Future<?>> deployments) {
    return start().compose(started -> deployments.get()).mapEmpty();
  }

  /**
   * Joins the cluster found at the addresses: for a node that was started alone and holds no data, or is not started.
   *
   * <p>A running node restarts, with its id, its ports and its deployments, and its calls fail with {@code STOPPED}
   * meanwhile. A Vert.x of the node's own is replaced, so the deployments are made again and have new ids. A node that
   * is not running starts as with these addresses in {@code base}, and never gives up the cluster of its folder.
   *
   * <p>Fails with {@link io.borough.error.RejectedException} {@code INVALID_ARGUMENT} when an address is malformed,
   * {@code UNSUPPORTED} when the running node holds data or its ring has other nodes, {@code WRONG_CLUSTER} when the
   * nodes there answer on sockets with another cluster name; with {@link io.borough.error.UnavailableException} {@code
   * NODE_UNREACHABLE} when no node answers within {@code startTimeoutMs}. After these failures the node is as it was
   * before. A node whose start fails after the cluster has admitted it, as with {@code INCOMPATIBLE_SCHEMA}, is a
   * stopped member of that cluster.
   *
   * @param addresses host:port, as in {@code base}; at least one
   * @return completes when the node is UP in that cluster's ring
   */
  Future<@Nullable Void> join(List<String> addresses);

  /**
   * Leaves the cluster for good: moves every replica to another node, one at a time, and then stops.
   *
   * <p>The other nodes keep every copy of the data throughout. Takes as long as the copying takes. Fails with {@link
   * io.borough.error.RejectedException} {@code INVALID_ARGUMENT} when no other node is UP that could take its replicas,
   * {@code UNSUPPORTED} on a CLIENT, for which {@link #stop()} is enough. Fails with {@code STOPPED} when the node is
   * stopped before it has left; it continues to leave when it is started again. A node that has left cannot be started
   * from its data folder again ({@code NODE_LEFT}).
   *
   * @return completes when the node is LEFT in the ring and has stopped; the same future while it is leaving
   */
  Future<@Nullable Void> leave();

  /**
   * Sets a handler that is called once, on any thread, when this node has left its ring for good and has stopped. It is
   * called also when an operator made the node leave, by {@code POST /nodes/{id}/leave} or {@code borough leave}.
   *
   * @param handler the handler, or null
   * @return this
   */
  Borough leftHandler(@Nullable Handler<@Nullable Void> handler);

  /**
   * Stops the node. It keeps its data and its place in the ring and may be started again.
   *
   * <p>First finishes the sends from the event bus that wait in this node, as long as they make progress.
   *
   * <p>It takes up to 9 s to transfer the leadership of its shards to other nodes, and serves each shard until its
   * transfer. Then it refuses requests, and waits up to 5 s for those that are still open in its handlers. On
   * a Vert.x of the node's own, the handlers then have {@code stopTimeoutMs} for their {@code stop()}.
   *
   * <p>{@link Vertx#close()} of a Vert.x that the node was given first transfers the leaderships. It then undeploys the
   * application's verticles, which can use the node in their {@code stop()}, and waits up to 35 s for them. It then
   * stops the node, and then undeploys the node's handlers and actors.
   *
   * <p>After {@code Vertx.close()} this method has nothing left to do, and {@link #start()} fails with {@code
   * STOPPED}. {@link Vertx#undeploy} of the verticle that started the node does not stop the node, except for a {@link
   * BoroughVerticle}. Unless the node is {@linkplain #shared(Vertx) shared} it undeploys the handlers
   * that the verticle has deployed: stop the node before.
   *
   * <p>Open calls fail: reads with {@code STOPPED}, writes that were already sent with {@code CONNECTION_LOST}.
   *
   * @return completes when every port, file and thread of the node is closed; at once when it was not started. Fails
   *     then with {@code TIMEOUT} if {@code stopTimeoutMs} has cut off the {@code stop()} of a handler
   */
  Future<@Nullable Void> stop();

  /**
   * Stops the node as {@link #stop()} does, and waits until it has stopped. An interrupt does not end the wait, and
   * stays set. A node that does not run needs no close, and takes any number of them.
   *
   * <p>Does nothing on a {@linkplain #shared(Vertx) shared} node, which its {@link BoroughVerticle} stops.
   *
   * @throws IllegalStateException on an event loop, in a turn of one of this node's services, and in any handler or
   *     task on a Vert.x of the node's own. The node then runs on: call {@link #stop()} there, and do not wait for it
   * @throws io.borough.error.BoroughException {@code TIMEOUT} as {@link #stop()} says, unless the node had stopped
   *     before this call
   */
  @Override
  void close();

  /**
   * Returns the node's id. It is kept in the data folder; a CLIENT's id lasts as long as this object.
   *
   * @return the id, the same after a restart; null until the first {@link #start()} has read or created it
   */
  @Nullable String nodeId();

  /**
   * Returns the partition with this name, whichever node holds it. Does no I/O; may be called before {@link #start()}.
   *
   * @param name 1 to 512 bytes of UTF-8
   * @return a partition; it may be kept
   * @throws IllegalArgumentException when the name is empty, too long or not encodable
   */
  Partition partition(String name);

  /**
   * Returns the names of the partitions that have an entry, a timer or a task.
   *
   * <p>The names come in the order of their hashes, which is the same at every call, each once. A partition that is
   * first written or dropped while the stream flows may be missing or not. The shards read the name of each partition
   * of the cluster, also of those without the prefix. The timeout applies to each short page, not to the whole list.
   *
   * <p>The stream calls its exception handler once when a shard does not answer in time. Its handlers run on the
   * caller's context.
   *
   * @param prefix the beginning of the names; empty for all but Borough's own {@code .schema/}
   * @return a stream that begins when its handler is set
   */
  ReadStream<String> partitions(String prefix);

  /**
   * Follows the changes of all partitions whose names have a prefix, including those that are first written later.
   * {@link ChangeStream} says what is delivered and what ends the feed. The feed reads from every shard, and its
   * snapshot costs a look-up for each partition of the cluster. It leaves out the partitions whose names begin with
   * {@code .view/}, and Borough's other partitions unless the prefix names them, as {@code .shared/} does. The empty
   * prefix has shared data.
   *
   * @param prefix the beginning of the names, not a pattern; empty for all
   * @param options where to begin and what to deliver; copied
   * @return a feed that has begun, to be closed
   */
  ChangeStream changes(String prefix, ChangeOptions options);

  /**
   * Follows one value or table in all partitions whose names have a prefix. For a single partition use {@link
   * Partition#changes(StateDeclaration, ChangeOptions)}, which also says what is delivered: the prefix {@code event/1}
   * includes {@code event/10}.
   *
   * @param prefix the beginning of the names, not a pattern; empty for all
   * @param state the declaration that the actors of those partitions have
   * @param options where to begin and what to deliver, without a range; copied
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return a feed that has begun, to be closed
   */
  <K, V> TypedChangeStream<K, V> changes(String prefix, StateDeclaration<K, V> state, ChangeOptions options);

  /**
   * Returns the outboxes that hold a message or a dead letter, also those of dropped partitions, in the order of their
   * names' hashes. Each shard is read linearizably, one after the other.
   *
   * @param prefix the beginning of the partitions' names; empty for all
   * @param after the partition behind which to begin; null for the first ones
   * @param limit how many at most, 1 to 1,000
   * @return the next outboxes, fewer than the limit only when there are no more
   */
  Future<List<OutboxSummary>> outboxes(String prefix, @Nullable String after, int limit);

  /**
   * Returns those of the {@link #outboxes} that {@link OutboxSummary#needsAttention() need attention}. Outboxes that
   * hold only delayed messages add nothing to the cost.
   *
   * @param prefix the beginning of the partitions' names; empty for all
   * @param after the partition behind which to begin; null for the first ones
   * @param limit how many at most, 1 to 1,000
   * @return the next outboxes, fewer than the limit only when there are no more
   */
  Future<List<OutboxSummary>> outboxesNeedingAttention(String prefix, @Nullable String after, int limit);

  /**
   * Sends a request to the handler on the node that leads a partition's shard, with the default {@link RequestOptions}.
   *
   * @param partition the partition's name
   * @param request what to send
   * @return the handler's reply
   */
  Future<Payload> request(String partition, Payload request);

  /**
   * Sends a request to the handler on the node that leads a partition's shard.
   *
   * <p>Completes when the handler's reply has come; its streams may still flow. Fails by the deadline at the latest.
   * With {@link io.borough.error.UnavailableException}, or with {@link io.borough.error.RejectedException} {@code
   * NO_HANDLER}, {@code NAME_INVALID} or {@code PAYLOAD_TOO_LARGE}, no handler was called. With {@link
   * io.borough.error.UnknownOutcomeException} ({@code TIMEOUT}, {@code CONNECTION_LOST}, {@code HANDLER_FAILED}) a
   * handler may have been called and may have written. A request is sent to at most one handler, unless its options say
   * that it is idempotent. A {@link io.borough.error.HandlerException} is the handler's answer. A request that a {@link
   * PartitionActor} answers is sent again until its outcome is known, and takes effect once.
   *
   * @param partition the partition's name
   * @param request what to send
   * @param options the deadline, and headers that replace those of the same name in the payload
   * @return the handler's reply
   */
  Future<Payload> request(String partition, Payload request, RequestOptions options);

  /**
   * Deploys verticles that answer requests on this node, for a node that has a Vert.x of its own or shares one with
   * other nodes. Otherwise use {@code vertx.deployVerticle}. {@link Vertx#undeploy(String)} undeploys them.
   *
   * <p>These handlers answer for the partitions that no pattern matches, unless they {@linkplain
   * RequestVerticle#RequestVerticle(String) have a pattern} themselves. Each such request goes to the least busy of
   * all instances on the node that leads its partition's shard, whichever call deployed the instance: classes that
   * serve different partitions need {@link #deploy(String, Supplier, DeploymentOptions)}. Every node that may lead
   * needs the same handlers: where none is deployed a request fails with {@code NO_HANDLER}.
   *
   * <p>An undeployment gives open requests 30 s to finish. It stops a handler without a pattern of its own at once,
   * and waits only 3 s for them. Work outside that handler may then answer them until their deadlines.
   *
   * <p>An instance that blocks an event loop or a worker delays its own requests. On a Vert.x that the node makes
   * itself it delays nothing else; on a Vert.x of the application, whatever shares its event loop.
   *
   * <p>Callers get {@code OVERLOADED} for requests that would wait too long for their deadline. If {@code
   * maxRequestsInFlight} is not 0, they get it also when every instance has that many requests open. A request is open
   * until the handler has answered, or until one second after its deadline.
   *
   * @param handler makes an instance, as many times as {@code options} have instances
   * @param options Vert.x's deployment options: threading model, instances, worker pool
   * @return the deployment id, when every instance has started and takes requests
   */
  Future<String> deploy(Supplier<? extends RequestVerticle> handler, DeploymentOptions options);

  /**
   * Deploys verticles as {@link #deploy(Supplier, DeploymentOptions)} does, for the partitions of a pattern only.
   *
   * <p>Among the patterns of all handlers, actors and turns the longest one that matches counts. A leader that lacks a
   * pattern which another node has refuses its requests with {@code NO_HANDLER}. The requests are not turns: they run
   * concurrently, and are sent again after an unknown outcome only when they are marked as idempotent.
   *
   * @param partitions the partitions' names, as in {@link #turns}
   * @param handler makes an instance, as many times as {@code options} have instances
   * @param options Vert.x's deployment options
   * @return the deployment id, when every instance takes requests. Fails with {@code INVALID_ARGUMENT} when the pattern
   *     is malformed, or has handlers or actors on this node already
   */
  Future<String> deploy(String partitions, Supplier<? extends RequestVerticle> handler, DeploymentOptions options);

  /**
   * Lets a function answer the requests to partitions, one after the other for each partition: a {@link PartitionActor}
   * without fields. To be called on every node, before or after it has started.
   *
   * <pre>{@code
   * borough.turns("counter/*", turn -> {
   *   TypedTurn<String, Long> state = turn.as(Codec.string(), Codec.int64());
   *   return state.get("value").map(value -> {
   *     state.put("value", value == null ? 1 : value + 1);
   *     return Payload.of("counted");
   *   });
   * });
   * }</pre>
   *
   * @param partitions the partitions' names: one name, or the beginning of names and a {@code *}. The longest pattern
   *     that matches counts; other partitions go to the request handlers
   * @param turn called on an event loop of the node; must not block
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the pattern is malformed or taken, {@code
   *     UNSUPPORTED} on a CLIENT
   */
  Borough turns(String partitions, Function<Turn, Future<@Nullable Payload>> turn);

  /**
   * Lets functions answer the requests to partitions, as {@link #turns(String, Function)} does, with a second one for
   * requests that only read: see {@link PartitionActor#read}.
   *
   * @param partitions the partitions' names
   * @param turn called on an event loop of the node; must not block
   * @param read called on an event loop of the node; must not block
   * @return this
   * @throws io.borough.error.RejectedException as {@link #turns(String, Function)} does
   */
  Borough turns(String partitions, Function<Turn, Future<@Nullable Payload>> turn,
      Function<ReadTurn, Future<@Nullable Payload>> read);

  /**
   * Registers the function of the durable tasks of a name, which turns start by {@link Turn#startTask}. To be called on
   * every data node, before or after it has started, and before the actors that start such tasks are deployed.
   *
   * <pre>{@code
   * borough.task("charge", new TaskOptions(), task -> payments.charge(task.id(), task.payload()));
   * }</pre>
   *
   * <p>The function runs on the node that leads the task's partition, beside the partition's turns. It is called <b>at
   * least once</b>, always with the same {@link Task#id}, and after a change of leaders two attempts may overlap.
   *
   * <p>Its result ends the task, and so does a {@link io.borough.error.HandlerException} that it has made, as a final
   * refusal. After any other failure, and after its time limit, it is called again as the options say. A node that has
   * no function of a name leaves such tasks waiting.
   *
   * @param name 1 to 64 ASCII letters, digits, '_', '.' or '-'
   * @param options the limits, which are copied
   * @param function called on an event loop of the node; must not block. Its result has a body of at most 64 KiB and no
   *     streams, or the task ends with {@value TaskResult#UNUSABLE_RESULT}. A future of null is a result without a body
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when an argument is null or the name is
   *     malformed or taken, {@code UNSUPPORTED} on a CLIENT
   */
  Borough task(String name, TaskOptions options, Function<Task, Future<@Nullable Payload>> function);

  /**
   * Registers each method of an interface as a durable {@link #task task}, which turns start by {@link
   * Turn#callTask}.
   *
   * <pre>{@code
   * borough.tasks(Payments.class, task -> new HttpPayments(task.id()), new TaskOptions());
   * }</pre>
   *
   * <p>A task is stored under the simple name of the interface and the name of its method, such as {@code
   * Payments.charge}. {@link TaskOptions#setStoredName} replaces the first part, and {@link MethodName} the second.
   *
   * <p>A method that returns a future runs on an event loop of the node, and must not block. Any other method may
   * block and throw checked exceptions, and is started by {@link Turn#callBlockingTask} or {@link
   * Turn#runBlockingTask}. Each of its attempts has a new platform thread, with the trace and with
   * the context class loader of the thread that calls this method. A timeout, the task's removal, the end of the
   * leadership and the node's stop interrupt that thread. The attempt counts towards {@code maxRunning} until it
   * returns.
   *
   * @param tasks an interface as that of a {@link #deployService service}, whose methods return no streams
   * @param implementation called for each attempt, on the thread that then calls the method
   * @param options the limits that each method has for itself, which are copied
   * @param <T> the interface
   * @return this
   * @throws io.borough.error.RejectedException as {@link #task} does, and {@code INVALID_ARGUMENT} with the method for
   *     an interface that breaks these rules, or has a type that cannot be read from JSON. No method is registered then
   */
  default <T> Borough tasks(Class<T> tasks, Function<Task, ? extends T> implementation, TaskOptions options) {
    return tasks(tasks, implementation, options, Map.of());
  }

  /**
   * Registers tasks as {@link #tasks(Class, Function, TaskOptions)} does, some of them with other options.
   *
   * @param tasks the interface
   * @param implementation called for each attempt
   * @param options of the methods that have none of their own
   * @param byMethod options without a stored name, by the Java names of methods; any other name is refused
   * @param <T> the interface
   * @return this
   */
  <T> Borough tasks(Class<T> tasks, Function<Task, ? extends T> implementation, TaskOptions options,
      Map<String, TaskOptions> byMethod);

  /**
   * Runs a function once for the whole cluster at each of some times. To be called on every data node, before or after
   * it has started.
   *
   * <p>Each run is a {@link #task task}: the function is called <b>at least once</b> for it, always with the same
   * {@link Task#id}, and again after a failure. {@link Task#key} is the run's time, as {@link java.time.Instant#parse}
   * reads it. A time at which the former run is still open is skipped and counted. One late run makes up for all times
   * at which the cluster was down.
   *
   * <p>The node stores the times in the background, once it has started. When nodes differ, the times of the node that
   * has started last count. The schedule stays until {@link Admin#removeSchedule}.
   *
   * @param name 1 to 64 ASCII letters, digits, '_', '.' or '-'; also the name of the task
   * @param cron the times
   * @param options the limits of a run, which are copied; by default an attempt has half a minute
   * @param function called on an event loop of the node; must not block. Its result is ignored
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when an argument is null or the name is
   *     malformed or that of another schedule or task, {@code UNSUPPORTED} on a CLIENT
   */
  Borough schedule(String name, Cron cron, TaskOptions options, Function<Task, ? extends Future<?>> function);

  /**
   * Runs a function as {@link #schedule(String, Cron, TaskOptions, Function)} does, with the default options.
   *
   * @param name of the schedule
   * @param cron the times
   * @param function called for each run
   * @return this
   */
  default Borough schedule(String name, Cron cron, Function<Task, ? extends Future<?>> function) {
    return schedule(name, cron, new TaskOptions(), function);
  }

  /**
   * Runs a function that {@link #tasks(Class, Function, TaskOptions) may block}; otherwise as {@link #schedule(String,
   * Cron, TaskOptions, Function)}.
   *
   * @param name of the schedule
   * @param cron the times
   * @param options the limits of a run, which are copied
   * @param function called for each attempt of a run; what it throws fails the attempt
   * @return this
   */
  default Borough scheduleBlocking(String name, Cron cron, TaskOptions options, BlockingRun<Task> function) {
    return schedule(name, cron, options, BlockingFunction.of(function));
  }

  /**
   * Deploys actors for partitions. {@link Vertx#undeploy(String)} undeploys them, with their memory.
   *
   * <p>Each partition has one actor for its turns, on the node that leads its shard; {@code options} say how many
   * verticles share the actors of a node, and in which {@linkplain ActorOptions#setThreadingModel threading model}.
   * Every node needs the same actors: one without them refuses the requests to their partitions with {@code
   * NO_HANDLER}.
   *
   * @param partitions the partitions' names, as in {@link #turns}
   * @param actor makes an actor for a partition
   * @param options Vert.x's deployment options, or {@link io.borough.options.ActorOptions}
   * @return the deployment id, when the node takes requests for the partitions. Fails as {@link #turns} does, and
   *     with {@code INCOMPATIBLE_SCHEMA} for an unsafe change. That check creates one actor that is never activated
   */
  Future<String> deployActor(String partitions, Supplier<? extends PartitionActor> actor, DeploymentOptions options);

  /**
   * Deploys the actors of a typed service, as {@link #deployActor} deploys actors.
   *
   * <p>The interface's methods return their result or a {@link Future} of it, and overloads differ in their number of
   * parameters. Arguments and results are anything that Jackson writes and reads with the modules that the mapper of
   * Vert.x has by now, such as records, or an {@code Optional} or a class of {@code java.time}; a result may also be a
   * {@code ReadStream} of such. Static and default methods run where they are called.
   *
   * <p>The turn of a method without a future ends when the method returns. A service with such a method runs on virtual
   * threads, where it may block and await, unless {@link ActorOptions#setThreadingModel} names another model. Requests
   * and replies are the same in both forms.
   *
   * @param partitions the partitions' names, as in {@link #turns}
   * @param service the interface
   * @param actor makes an actor for a partition
   * @param options Vert.x's deployment options
   * @param <A> the actors' class, which implements the interface
   * @return the deployment id. Fails as {@link #turns} does, with {@code INVALID_ARGUMENT} also for an interface that
   *     cannot be served; its message names the method and the type
   */
  default <A extends ServiceActor> Future<String> deployService(String partitions, Class<? super A> service,
      Supplier<A> actor, DeploymentOptions options) {
    ServiceInterface served;
    try {
      served = ServiceInterface.of(service).checkTypes();
    } catch (RejectedException e) {
      return Future.failedFuture(e);
    }
    return deployActor(partitions,
        new ServiceSupplier(() -> actor.get().serving(served), served.methodNames(), service), options);
  }

  /**
   * Deploys a service with the default {@link ActorOptions}.
   *
   * @param partitions the partitions' names, as in {@link #turns}
   * @param service the interface
   * @param actor makes an actor for a partition
   * @param <A> the actors' class, which implements the interface
   * @return the deployment id
   */
  default <A extends ServiceActor> Future<String> deployService(String partitions, Class<? super A> service,
      Supplier<A> actor) {
    return deployService(partitions, service, actor, new ActorOptions());
  }

  /**
   * Returns a partition's typed service, with the default {@link RequestOptions}.
   *
   * @param service the interface that {@link #deployService} has deployed for the partition
   * @param partition the partition's name
   * @param <S> the interface
   * @return an object that may be kept, and used by any thread. Its methods send requests, and fail as {@link
   *     #request(String, Payload, RequestOptions)} does. A method that returns no future waits for the reply and throws
   *     the failure; on an event loop it sends nothing and throws {@link IllegalStateException}: use {@link #call}
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  default <S> S service(Class<S> service, String partition) {
    return service(service, partition, new RequestOptions());
  }

  /**
   * Returns a partition's typed service.
   *
   * @param service the interface that {@link #deployService} has deployed for the partition
   * @param partition the partition's name
   * @param options of every call. With {@link RequestOptions#setRequestId} the object is for one call, which takes
   *     effect once however often it is made
   * @param <S> the interface
   * @return an object that may be kept, and used by any thread
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  default <S> S service(Class<S> service, String partition, RequestOptions options) {
    return service.cast(ServiceProxies.sending(ServiceInterface.of(service), this::request, partition, options));
  }

  /**
   * Calls a service's method that has a plain result, and does not wait for it, so that an event loop may call this.
   *
   * <pre>{@code
   * Future<Long> count = borough.call(Counter.class, "counter/visitors", counter -> counter.add(1));
   * }</pre>
   *
   * @param service the interface that {@link #deployService} has deployed for the partition
   * @param partition the partition's name
   * @param call is called at once, calls exactly one method of its argument, which only notes the call, and returns
   *     that method's result as it is
   * @param <S> the interface
   * @param <R> the result
   * @return the result. Fails as {@link #request(String, Payload, RequestOptions)} does. Nothing is sent when it fails
   *     with what {@code call} has thrown, or with {@code INVALID_ARGUMENT} because {@code call} breaks these rules
   */
  default <S, R extends @Nullable Object> Future<R> call(Class<S> service, String partition, Function<S, R> call) {
    return call(service, partition, new RequestOptions(), call);
  }

  /**
   * Calls a method as {@link #call(Class, String, Function)} does, with options such as a request id.
   *
   * @param service the interface
   * @param partition the partition's name
   * @param options of the request
   * @param call calls one method of its argument, and returns its result
   * @param <S> the interface
   * @param <R> the result
   * @return the result
   */
  default <S, R extends @Nullable Object> Future<R> call(Class<S> service, String partition, RequestOptions options,
      Function<S, R> call) {
    return ResultCalls.call(this::request, service, partition, options, call);
  }

  /**
   * Calls a {@code void} method as {@link #call(Class, String, Function)} does. Another method's result is discarded.
   *
   * @param service the interface
   * @param partition the partition's name
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return completes when the method has taken effect
   */
  default <S> Future<@Nullable Void> run(Class<S> service, String partition, Consumer<S> call) {
    return run(service, partition, new RequestOptions(), call);
  }

  /**
   * Calls a method as {@link #run(Class, String, Consumer)} does, with options such as a request id.
   *
   * @param service the interface
   * @param partition the partition's name
   * @param options of the request
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return completes when the method has taken effect
   */
  default <S> Future<@Nullable Void> run(Class<S> service, String partition, RequestOptions options, Consumer<S> call) {
    return ResultCalls.run(this::request, service, partition, options, call);
  }

  /**
   * Returns a stream into a service, as {@link #sink(Class, String, RequestOptions, BiConsumer)} does, with 30 seconds
   * for each batch, so that the stream outlasts a fail-over.
   *
   * @param service the interface that {@link #deployService} has deployed for the partition
   * @param partition the partition's name
   * @param call passes its list to one method, such as {@code Log::append}
   * @param <S> the interface
   * @param <T> the items
   * @return an open stream
   */
  default <S, T> ItemSink<T> sink(Class<S> service, String partition, BiConsumer<S, List<T>> call) {
    return sink(service, partition, new RequestOptions().setTimeoutMs(30_000), call);
  }

  /**
   * Returns a stream into a service. The items are sent in batches, and each batch is one call of a method that takes a
   * list, so no turn waits for the stream's source.
   *
   * <pre>{@code
   * borough.sink(Log.class, "log/door", Log::append).writeAll(lines).await();
   * }</pre>
   *
   * <p>Items take effect in the order of their writes and once, also across a fail-over and a split. A write completes
   * when its batch has taken effect, and {@code end()} when all have. A batch fails as {@link #request(String, Payload,
   * RequestOptions)} does; then its writes, all later ones, {@code end()} and the exception handler get that failure,
   * and no later batch is sent. An item that is null or has no JSON form ends the stream in the same way, with {@code
   * INVALID_ARGUMENT}. So does a write to a full queue that holds 32 MiB, with {@code OVERLOADED}.
   *
   * <p>Thread: any. Handlers run on the context that has called this method.
   *
   * @param service the interface that {@link #deployService} has deployed for the partition
   * @param partition the partition's name
   * @param options of each batch. Without a timeout each has 30 seconds
   * @param call is called once and at once, and passes its list, unread, to one method. Further arguments are the same
   *     for every batch, and the method's result is discarded
   * @param <S> the interface
   * @param <T> the items
   * @return an open stream, whose queue is full with 4,000 items or 1 MiB
   * @throws io.borough.error.BoroughException {@code INVALID_ARGUMENT} when {@code call} breaks these rules, when the
   *     method is {@link Shared} or {@link Internal} or returns a stream, and for options with a request id or of a
   *     read; {@code NAME_INVALID}; {@code NOT_STARTED} or {@code STOPPED} unless this node runs
   */
  <S, T> ItemSink<T> sink(Class<S> service, String partition, RequestOptions options, BiConsumer<S, List<T>> call);

  /**
   * Opens an exchange, as {@link #exchange(String, Class, Class, RequestOptions)} does, with a timeout of 30 seconds.
   *
   * @param partition the partition's name
   * @param items the class of the items
   * @param answers the class of the answers
   * @param <I> the items
   * @param <A> the answers
   * @return an open exchange
   */
  default <I, A> Exchange<I, A> exchange(String partition, Class<I> items, Class<A> answers) {
    return exchange(partition, items, answers, new RequestOptions().setTimeoutMs(30_000));
  }

  /**
   * Opens an exchange with a partition's handler, which reads the items from its request's stream {@code "body"}, and
   * answers each of them in order in its reply's stream of that name, as {@link Request#answerBatches} does. The
   * exchange continues through a fail-over, a move, a split and a redeployment. Its first write sends its first
   * request.
   *
   * <p>It fails with the handler's {@link io.borough.error.HandlerException}, or with {@code HANDLER_FAILED} for
   * another failure of the handler's own; with {@code ANSWER_MISMATCH} when the answers do not match the items in
   * number; with {@code TIMEOUT}, or with {@code OVERLOADED} if it was refused for that long; with {@code
   * UNREADABLE_REPLY}; with {@code NO_HANDLER} unless a handler has replied before; and with {@code STOPPED} when this
   * node stops. Undeploying the calling verticle closes it.
   *
   * @param partition the partition's name
   * @param items the class of the items
   * @param answers the class of the answers
   * @param options of each request. Their timeout is the longest wait for the next answer, whatever breaks meanwhile,
   *     and 30 seconds unless it is set
   * @param <I> the items
   * @param <A> the answers
   * @return an open exchange
   * @throws io.borough.error.BoroughException {@code INVALID_ARGUMENT} when actors serve the partition, for buffers as
   *     items or answers, and for options with a request id or of a read; {@code NAME_INVALID}; {@code NOT_STARTED} or
   *     {@code STOPPED} unless this node runs
   */
  <I, A> Exchange<I, A> exchange(String partition, Class<I> items, Class<A> answers, RequestOptions options);

  /**
   * Follows a stream and misses nothing: whenever it breaks, it is asked for again, from the last item on.
   *
   * <pre>{@code
   * borough.follow(0L, after -> borough.call(Room.class, "room/tea", room -> room.news(after)), Message::number)
   *     .handler(message -> ...);
   * }</pre>
   *
   * @param after the cursor of the last item that the caller has, such as its number; it may be null if {@code
   *     subscribe} takes it as the beginning
   * @param subscribe asks for the items after a cursor, in the order of their cursors. The stream may begin earlier:
   *     items that the caller has are skipped
   * @param cursor returns an item's cursor; not null
   * @param <T> the items
   * @param <C> the cursors
   * @return a stream that begins when its handler is set
   * @throws io.borough.error.BoroughException {@code NOT_STARTED} or {@code STOPPED} unless this node runs
   */
  <T, C extends @Nullable Comparable<? super C>> Subscription<T> follow(C after,
      Function<C, Future<ReadStream<T>>> subscribe, Function<T, @NonNull C> cursor);

  /**
   * Serves a pattern at an address of the event bus, as {@link #expose(String, String, BusOptions)} does with the
   * default options.
   *
   * @param address the address
   * @param pattern the partitions that it reaches
   * @return completes when the address is registered
   */
  default Future<ExposedAddress> expose(String address, String pattern) {
    return expose(address, pattern, new BusOptions());
  }

  /**
   * Serves the handlers, actors or services of a pattern at an address of the event bus, for {@code request}, {@code
   * send}, generated service proxies and the SockJS bridge. The header {@code partition} names the partition, and
   * {@code action} a service's method, whose arguments may be named. A failure's code is its HTTP status. No message
   * reaches another partition or an {@link Internal} method, or names its own principal. A {@code @ProxyGen} service is
   * served as its generated handler serves it.
   *
   * <p>The address is on the bus of the calling verticle, and otherwise on this node's. It is closed when that verticle
   * is undeployed, and until then served whenever this node runs. Several instances, nodes and clients may expose it.
   *
   * @param address does not begin with {@code borough.}
   * @param pattern the beginning of names followed by {@code *}, or one name, which then needs no header
   * @param options copied
   * @return completes when the address is registered, or at once while this node does not run. Fails with
   *     {@code INVALID_ARGUMENT} when this Vert.x serves the address with another pattern or other options, or
   *     when generated proxies cannot call a method of a service that the pattern has on this node
   */
  Future<ExposedAddress> expose(String address, String pattern, BusOptions options);

  /**
   * Returns a sender whose writes have 30 seconds each, as messages of the event bus do: see {@link #sender(String,
   * RequestOptions)}.
   *
   * @param partition the partition's name
   * @param <T> the bodies
   * @return a new sender
   */
  default <T extends @Nullable Object> PartitionSender<T> sender(String partition) {
    return sender(partition, new RequestOptions().setTimeoutMs(DeliveryOptions.DEFAULT_TIMEOUT));
  }

  /**
   * Returns a producer of messages to a partition, which take effect in their order. It is also a write stream with
   * backpressure. Actors and services get each write once, also across a failover or a split. A handler's write whose
   * outcome is unknown fails the sender, unless the options say that it is idempotent.
   *
   * @param partition the partition's name
   * @param options of each write; copied. Without a timeout each write has 30 seconds
   * @param <T> the bodies
   * @return a new sender
   * @throws io.borough.error.BoroughException when the node does not run, the name is invalid, or the options have a
   *     request id or are those of a read
   */
  <T extends @Nullable Object> PartitionSender<T> sender(String partition, RequestOptions options);

  /**
   * Adds an interceptor for the requests that this node sends: those of {@link #request} and {@link #service}, of its
   * turns, of its gateway and of its exposed addresses. Messages, timers and the methods of {@link Partition} do not
   * pass it.
   *
   * <p>The interceptor that was added first is called first, on the caller's thread, and sees the outcome last. It is
   * called once for a request, however often that is attempted, and its time counts towards the request's timeout. A
   * {@link io.borough.error.HandlerException} before the request is sent refuses it. Any other failure of an
   * interceptor is {@code INTERNAL}, and a request that has failed by itself keeps its own failure.
   *
   * @param interceptor applies to later requests, also after a restart. Add it before the node starts. On a shared
   *     node, one that another instance of the calling verticle has added is not added again
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it is null
   */
  Borough interceptOutgoing(Interceptor<Invocation> interceptor);

  /**
   * Adds an interceptor for the calls that run on this node: request handlers, reads, every kind of turn, attempts of
   * tasks, and requests with an id of the application's that get their stored reply. Any node may lead a partition, so
   * every data node needs the same interceptors. An actor's {@link PartitionActor#activate activation} precedes them.
   *
   * <p>The interceptor that was added first is called first, and sees the outcome last. It runs on the context of the
   * actor or handler and within the time of the call; a turn's partition waits for it. Its failure counts as one of the
   * actor or handler: a {@link io.borough.error.HandlerException} refuses the request or message, and a turn writes
   * nothing. An actor that has not been called stays active.
   *
   * @param interceptor applies to later calls, also after a restart. Add it before the node starts. On a shared node,
   *     one that another instance of the calling verticle has added is not added again
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it is null; {@code UNSUPPORTED} on a
   *     client, which runs no calls
   */
  Borough interceptIncoming(Interceptor<? super Invocation.Incoming> interceptor);

  /**
   * Declares a view: rows that Borough derives from the entries of partitions, and keeps up to date from their changes.
   * May be called before or after {@link #start()}, on data nodes and on clients. Does no I/O.
   *
   * <pre>{@code
   * borough.view("by-status", 1, "order/*", ViewFunction.ofValue("order", Order.class,
   *     (partition, order) -> List.of(ViewRow.of(order.status(), order.customer()))));
   * }</pre>
   *
   * <p>One of the nodes that have declared the highest version keeps the view, and another one takes over when it
   * fails. Declaring the same version and pattern again on one node keeps the first function, so that every instance of
   * a verticle may declare the view.
   *
   * @param name 1 to 64 ASCII letters, digits, {@code _}, {@code .} or {@code -}, beginning with a letter or a digit
   * @param version 1 or more. Raise it when the function or the pattern changes: the new rows are built beside the
   *     former ones, which are served until then. A lower version than the stored one only reads
   * @param partitions a partition's name, or the beginning of names followed by {@code *}. The partitions of views,
   *     whose names begin with {@code .view/}, are never followed
   * @param function makes the rows of an entry
   * @return the view
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when an argument is null or malformed, or when
   *     this node has declared the view with a higher version, or with this version and other partitions or keys
   */
  View view(String name, int version, String partitions, ViewFunction function);

  /**
   * Returns a view that any node has declared. Does no I/O; may be called before {@link #start()}.
   *
   * @param name the view's name
   * @return the view; it may be kept
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the name is malformed
   */
  View view(String name);

  /**
   * Returns the state of each view of the cluster, as {@link View#info()} does.
   *
   * @return the views in the order of their names
   */
  Future<List<ViewInfo>> views();

  /**
   * Returns the nodes of the cluster, and which of them hold and lead which shards, as far as this node knows.
   *
   * @return this node's newest ring; fails with {@code NO_RING} when the node has not learned a ring yet
   */
  Future<RingInfo> ring();

  /**
   * Returns the calls for backups, for counting pending work, and for migrating partitions.
   *
   * @return an object that may be kept over restarts; no I/O
   */
  Admin admin();

  /**
   * Checks whether this node should be sent requests. The answer is that of the gateway's {@code /health/ready}, also
   * on a node without a gateway. A CLIENT is ready when it has started and knows a leader for every shard.
   *
   * <p>A node that has not started, has stopped or is stopping is not ready; it is stopping from the moment at which
   * its Vert.x begins to close. {@code io.borough.web.BoroughHealth} registers the answer with vertx-health-check.
   *
   * @return the result of each check, within two seconds; does not fail
   */
  Future<Health> readiness();

  /**
   * Sets a handler for failures that no call reports, such as a replica that stopped because its disk failed, or
   * another cluster of this name on the bus ({@code WRONG_CLUSTER}). After {@code DATA_DIR_OUTDATED} the node stops.
   *
   * @param handler called on a context of the node; null to log them, which is the default
   * @return this
   */
  Borough exceptionHandler(@Nullable Handler<Throwable> handler);
}
