package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.InferredRow;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The ids of tasks as a provider sees them. Providers remove duplicates by them, so a release that changes one of these
 * literals pays twice after a restore. Each run pays, fails, and refunds. The partition and the input of a run enter
 * its id, so they must stay as they are too.
 */
@NodeTest
@BoroughTest
class PinnedIdsTest {
  private static final Signal<String> PAYEE = Signal.of("payee", String.class);
  private static final Map<String, List<String>> IDS = new ConcurrentHashMap<>(); // by the partition of the first run

  private Borough borough;

  enum Form { ONCE, THRICE, NAME, ITEM, MENTION, SIGNAL, CHILD, ROUND, LONG_NAME }

  record Job(String partition, Form form, List<String> persons) {
    Job once() {
      return new Job(partition, Form.ONCE, persons);
    }
  }

  interface Bank {
    Future<Void> pay(String account, int cents);

    Future<Void> refund(String account);
  }

  record Teller(Task task) implements Bank {
    @Override
    public Future<Void> pay(String account, int cents) {
      return refund(account);
    }

    @Override
    public Future<Void> refund(String account) {
      IDS.get(task.partition().replace("-child", "")).add(task.id());
      return Future.succeededFuture();
    }
  }

  interface Payroll extends Workflow<Job, String> {
    Future<Void> name(String payee);
  }

  static final class PayrollActor extends WorkflowActor<Job, String> implements Payroll {
    private final InferredRow stored; // null for new runs

    PayrollActor(WorkflowDeclaration<Job, String> declaration, InferredRow stored) {
      super(declaration.signals(PAYEE));
      this.stored = stored;
    }

    /** The child of an inferred run is a new run, and so is named. */
    @Override
    public Future<Void> start(Job job) {
      return stored == null || turn().partition().endsWith("-child") ? super.start(job)
          : stored.start(this, turn(), job);
    }

    @Override
    public Future<Void> name(String payee) {
      return deliver(PAYEE, payee);
    }
  }

  interface Starter {
    Future<Void> start(Job job);
  }

  /** A run that a request starts has a random id, and one that a message starts has an id that follows from it. */
  static final class StarterActor extends ServiceActor implements Starter {
    @Override
    public Future<Void> start(Job job) {
      turn().setCause("pinned");
      turn().send(job.partition(), DescribedCall.of(Payroll.class, run -> run.start(job)).request());
      if (job.form() == Form.SIGNAL) {
        turn().send(job.partition(), DescribedCall.of(Payroll.class, run -> run.name("cat")).request());
      }
      return Future.succeededFuture();
    }
  }

  private static String run(Flow flow, Job job) {
    String person = job.persons().get(0);
    switch (job.form()) {
      case ONCE -> pay(flow, "pay", "rent");
      case THRICE -> List.of("rent", "tax", "tax").forEach(account -> pay(flow, "pay", account));
      case NAME -> pay(flow, "pay-" + person, person);
      case ITEM -> pay(flow, "pay", person);
      case MENTION -> pay(flow, "pay", "account/" + person);
      case SIGNAL -> pay(flow, "pay", flow.signal(PAYEE).await());
      case CHILD -> flow.child("team", Payroll.class, job.partition() + "-child", job.once()).await();
      case ROUND -> flow.continueWith(job.once());
      default -> pay(flow, "pay-the-wages-of-january-to-the-account-of-#1-" + person, person);
    }
    throw new HandlerException(409, "REGRETTED", "the payments are refunded");
  }

  private static void pay(Flow flow, String name, String account) {
    flow.callTask(name, Bank.class, bank -> bank.pay(account, 5)).undo(bank -> bank.refund(account)).await();
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    WorkflowDeclaration<Job, String> named = WorkflowDeclaration.named(Job.class, String.class, PinnedIdsTest::run);
    node.tasks(Bank.class, Teller::new, new TaskOptions());
    return Future.all(node.deployService("starter/*", Starter.class, StarterActor::new, new ActorOptions()),
        deploy(node, "of/*", named, InferredRow.IDS_BY_ARGUMENTS),
        deploy(node, "position/*", named, InferredRow.IDS_BY_POSITION),
        deploy(node, "named/*", named, InferredRow.NAMED_WITH_FORMER_KEYS), deploy(node, "alone/*", named, null));
  }

  private static Future<String> deploy(Borough node, String pattern, WorkflowDeclaration<Job, String> declaration,
      InferredRow stored) {
    return node.deployService(pattern, Payroll.class, () -> new PayrollActor(declaration, stored), new ActorOptions());
  }

  @BeforeEach
  void connect(Borough shared) {
    borough = shared;
  }

  /** Returns the ids of the payments, and then those of the refunds. */
  private List<String> idsOf(String prefix, Form form) {
    String partition = prefix + "/" + form;
    List<String> ids = new CopyOnWriteArrayList<>();
    IDS.put(partition, ids);
    borough.service(Starter.class, "starter/1").start(new Job(partition, form, List.of("ann", "bob"))).await();
    await().pollInterval(Duration.ofMillis(5)).until(() -> !ids.isEmpty());
    assertThatThrownBy(() -> Workflows.result(borough, Payroll.class, partition).await())
        .hasMessageContaining("the payments are refunded");
    return ids.stream().distinct().toList();
  }

  /** Returns the stored causes of a run's tasks, which show the forms of their ids, or else their names. */
  private List<String> causesOf(String prefix, Form form) {
    return borough.partition(prefix + "/" + form).list(new ScanOptions().setPrefix(Buffer.buffer(":steps/"))).await()
        .stream().map(entry -> entry.value().toJsonObject()).filter(step -> step.getString("kind").equals("TASK"))
        .map(step -> Objects.requireNonNullElse(step.getString("cause"), "at " + step.getString("name"))).toList();
  }

  @Test
  void aLoneStepHasTheIdOfItsPosition() {
    assertThat(idsOf("of", Form.ONCE)).containsExactly(
        "6ec653dce1c301f348029dd7786a9133dbfe3c5efcf1e831fabe60c0ea7dc8b1",
        "cb9e44a04db16ac87e485cfa56ff21d2bcd89a27657f6d71c9f412ff772d49d0");
    assertThat(causesOf("of", Form.ONCE)).containsExactly("at pay", "at pay#undo");
  }

  @Test
  void repeatedStepsWithoutIdsByArgumentsHaveTheIdsOfTheirPositions() {
    assertThat(idsOf("position", Form.THRICE)).containsExactly(
        "1ee4bff4ac589d2c13cca6a88b7bcc19d0bdb01653b8073f778f74d5c3ab1d61",
        "cea9b69dfe6bee2da28190c09541b3eea5920fd43d73b29418629cef0012be88",
        "730dac9d2d3b6fedee2f1dae652c39e38e9524fa7f89ea5feb39d8049a939e5f",
        "87fa3a8e956a68658946bc1bb51dd30f5e2db95f49f5163efed813a695936564",
        "fd02e8507ca9643e26bc8f284eb0f13a0ea3851a3220f0a91b0f045363e077cf",
        "edf3b436fdf7f38ef8948ed1bac637168dfe49fa1d53ba9b3462e4e6f7d79a76");
  }

  @Test
  void repeatedStepsHaveTheIdsOfTheirDigestsAndCounts() {
    assertThat(idsOf("of", Form.THRICE)).containsExactly(
        "efcd53a6d66e756e817f070573f8a16b2c458885f082bf6654da5cde915da71d",
        "6ced56bce16e929177abb65efbc25b8d4bb1fb75a3243a3832e00d74288aba45",
        "136b7edf2fa5ba59961581896553d90d57a7195534055e876a8b53ef6680eda5",
        "ba9f5308f861ca9e280d306e573161bb32ee7304017131f8be6aeecab9afee1a",
        "d36d095ca75e528cb8dd5bcb99434d259b65d04fcc3f999866a8205d030f92ed",
        "23c96c541697f850611de736ff6cfe06e8db297de1d5a33ccaf7058c8c47b7ea");
    assertThat(causesOf("of", Form.THRICE)).containsExactly(
        "at pay",
        "pay#8ff6908dc7342b0df79072a4091a7120#1",
        "pay#8ff6908dc7342b0df79072a4091a7120#2",
        "pay#8ff6908dc7342b0df79072a4091a7120#2#undo",
        "pay#8ff6908dc7342b0df79072a4091a7120#1#undo",
        "at pay#undo");
  }

  @Test
  void aStepThatIsNamedAfterItsItemHasTheIdOfItsName() {
    assertThat(idsOf("of", Form.NAME)).containsExactly(
        "7f7d23c83171a87525deabf746c55ebba1e5d5e2544309fe2675106c233defdb",
        "4f9619ca56272bbb0219f62c2b3e9b42ffb4d6a3d78eeda1dcee167bf9018f56");
    assertThat(causesOf("of", Form.NAME)).containsExactly("pay-ann", "pay-ann#undo");
  }

  @Test
  void aStepForAnItemOfTheInputHasTheIdOfThatItem() {
    assertThat(idsOf("of", Form.ITEM)).containsExactly(
        "6212ebb6c324cde5322a93299c593e806b04bf00f41c450fa07b87b29024e187",
        "d2a4b8ea68e47f33dc31b3c102ea79bb783527ba5184861c05aff5ba63ab65c7");
    assertThat(causesOf("of", Form.ITEM)).containsExactly(
        "pay#2262b9b01763fd65ad984e46fb6a138b",
        "pay#2262b9b01763fd65ad984e46fb6a138b#undo");
  }

  @Test
  void aStepThatMentionsAnItemHasTheIdOfThatMention() {
    assertThat(idsOf("of", Form.MENTION)).containsExactly(
        "139942d823f528905db2282e48c1a5710c86a7b34a043e715c9af208b765f86f",
        "d6b99980429ae537903b2d67e0b2aef3cbd159fb8c3cf0be5bb4931b3b87566e");
    assertThat(causesOf("of", Form.MENTION)).containsExactly(
        "pay#of-2262b9b01763fd65ad984e46fb6a138b",
        "pay#of-2262b9b01763fd65ad984e46fb6a138b#undo");
  }

  @Test
  void aStepForASignalHasTheIdOfThatSignal() {
    assertThat(idsOf("of", Form.SIGNAL)).containsExactly(
        "053402b82fadc0e7c3716bf8f28abfca333f1971087f93dab0501e3f02fdd523",
        "4dba1bb1f9d306974d8328fbfa6b4e7cebc5d8594b7b0f3388926f509cd22f36");
    assertThat(causesOf("of", Form.SIGNAL)).containsExactly(
        "pay#ae2aba063410a3b4d8349be9f2c19690#signal",
        "pay#ae2aba063410a3b4d8349be9f2c19690#signal#undo");
  }

  @Test
  void theStepsOfAChildHaveIdsThatFollowFromItsParent() {
    assertThat(idsOf("of", Form.CHILD)).containsExactly(
        "1279dff27a6ff9e09f3c2f728042e8782cfed2d8a6a52ec7baf40a4e5e67403d",
        "bf9fa5b549a8ed888e2a2c4c356b8268fc3456d4a6182809e5a9737296ec0521");
  }

  @Test
  void theStepsOfALaterRoundHaveIdsThatFollowFromTheFirst() {
    assertThat(idsOf("of", Form.ROUND)).containsExactly(
        "404a4be3f9acd5fce33d55510c8ca6f78a091cf4525bbd52c072c870d239a6ee",
        "66757b686848701185838d22e7fdbba0164688f992eea9997e731ca5a62a8124");
    assertThat(causesOf("of", Form.ROUND)).containsExactly("at pay", "at pay#undo");
  }

  @Test
  void aStepWithKeysByNameHasTheIdOfItsNameAlone() {
    assertThat(idsOf("alone", Form.ITEM)).containsExactly(
        "bfc95f695f77e22a57d396d077b090b847cf46b7bbd9720ec53471d5552df5f7",
        "daaf6ff2a258ce904b18011b3f3617b1d016607bcc651194bf031acb6948df7d");
  }

  @Test
  void aNamedStepHasTheIdOfItsNameAndMethod() {
    assertThat(idsOf("named", Form.ITEM)).containsExactly(
        "4b145f9d9406f22b7b48280984e417c26b85e48ab38a0bc02733611903bf6b32",
        "466ae1f2e53cd7004b6f453ed689a1492121c50c273d1ebecd2a9d8f0410b5a3");
  }

  @Test
  void theStepsOfANamedChildHaveIdsThatFollowFromItsParent() {
    assertThat(idsOf("named", Form.CHILD)).containsExactly(
        "94d023512eb86c121a5b32681e3619b6e48524afc29e4c47ef15640c0139170a",
        "2a5bb122a1510d87671b4779d39b3e15d1a9495b1070a1ded5b9c37547c8b459");
  }

  @Test
  void theStepsOfALaterNamedRoundHaveIdsThatFollowFromTheFirst() {
    assertThat(idsOf("named", Form.ROUND)).containsExactly(
        "2234831712a90467c5c1203322dc2736d6bf8e497c606f45958dd61d6e37c83b",
        "8307170b26414607c9357548fbbd0520ef70b9a5cc6275b391164c16a36f0d81");
  }

  @Test
  void aNameThatCannotBeStoredHasTheIdOfItsHash() {
    assertThat(idsOf("named", Form.LONG_NAME)).containsExactly(
        "1e3cc9448390c1e4aeed2c0d35562ba03d051fd1e683dc820fc051ebecf632ef",
        "2ab24d4aeb82093206f008ef2620bf080577546f4b77e1187e109685110f6f40");
    assertThat(causesOf("named", Form.LONG_NAME)).containsExactly(
        "at pay-the-wages-of-januar~d94c3def5552da44d030b590",
        "at pay-the-wages-of-januar~d94c3def5552da44d030b590#undo");
  }
}
