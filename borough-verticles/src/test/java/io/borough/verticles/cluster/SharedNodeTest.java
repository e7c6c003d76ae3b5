package io.borough.verticles.cluster;

import io.borough.impl.client.blob.BlobClientTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SecondTier;
import io.borough.testing.SmokeTest;
import io.borough.verticles.actor.MessagesTest;
import io.borough.verticles.actor.OutboxListsTest;
import io.borough.verticles.cluster.values.BlobLifetimesTest;
import io.borough.verticles.cluster.values.CachedValuesTest;
import io.borough.verticles.cluster.values.ChangedValuesTest;
import io.borough.verticles.cluster.values.CutListsTest;
import io.borough.verticles.cluster.values.DeclaredStateTest;
import io.borough.verticles.cluster.values.OpenApiFormsTest;
import io.borough.verticles.cluster.values.OpenApiTest;
import io.borough.verticles.cluster.values.OperationOrderTest;
import io.borough.verticles.cluster.values.PlainResultsTest;
import io.borough.verticles.cluster.values.RejectionsTest;
import io.borough.verticles.cluster.values.RequiredFieldsTest;
import io.borough.verticles.cluster.values.RoundTripsTest;
import io.borough.verticles.cluster.values.ServiceInterfacesTest;
import io.borough.verticles.cluster.values.ServiceValuesTest;
import io.borough.verticles.cluster.values.TableKeysTest;
import io.borough.verticles.gateway.DeclaredFeedsTest;
import io.borough.verticles.gateway.RequestIdsHttpTest;
import io.borough.verticles.shard.task.TasksTest;
import org.junit.jupiter.api.Nested;

/**
 * Runs the classes that share a {@code SharedNode}.
 *
 * <p>Surefire would give them to different JVMs, so the module's {@code pom.xml} excludes each of them.
 */
@NodeTest
@SmokeTest
class SharedNodeTest {
  @Nested
  class BlobClient extends BlobClientTest {}

  @Nested
  class BlobLifetimes extends BlobLifetimesTest {}

  @Nested
  class BlobUploads extends BlobUploadsTest {}

  @Nested
  class CachedValues extends CachedValuesTest {}

  @Nested
  class ChangedValues extends ChangedValuesTest {}

  @Nested
  class CallDeadlines extends CallDeadlinesTest {}

  @Nested
  class CutLists extends CutListsTest {}

  @Nested
  @SecondTier
  class DeclaredFeeds extends DeclaredFeedsTest {}

  @Nested
  class DeclaredState extends DeclaredStateTest {}

  @Nested
  class TableKeys extends TableKeysTest {}

  @Nested
  class Messages extends MessagesTest {}

  @Nested
  class OpenApi extends OpenApiTest {}

  @Nested
  class OpenApiForms extends OpenApiFormsTest {}

  @Nested
  class OperationOrder extends OperationOrderTest {}

  @Nested
  @SecondTier
  class OutboxLists extends OutboxListsTest {}

  @Nested
  class PlainResults extends PlainResultsTest {}

  @Nested
  class Rejections extends RejectionsTest {}

  @Nested
  class RequestIdsHttp extends RequestIdsHttpTest {}

  @Nested
  class RequiredFields extends RequiredFieldsTest {}

  @Nested
  class RoundTrips extends RoundTripsTest {}

  @Nested
  class ServiceInterfaces extends ServiceInterfacesTest {}

  @Nested
  class ServiceValues extends ServiceValuesTest {}

  @Nested
  @SecondTier
  class Tasks extends TasksTest {}

  @Nested
  class Timers extends TimersTest {}

  @Nested
  @SecondTier
  class TracedFailures extends TracedFailuresTest {}
}
