package io.borough.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.File;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Reads the BOM as it is installed. */
@UnitTest
class BomTest {
  private static Document bom;
  private static List<Managed> managed;

  private record Managed(String group, String artifact, String version) {
    static Managed of(Element dependency) {
      return new Managed(text(dependency, "groupId"), text(dependency, "artifactId"), text(dependency, "version"));
    }

    private static String text(Element parent, String tag) {
      return parent.getElementsByTagName(tag).item(0).getTextContent();
    }
  }

  @BeforeAll
  static void read() throws Exception {
    bom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("../bom/target/borough-bom.xml"));
    NodeList entries = bom.getElementsByTagName("dependency");
    managed = IntStream.range(0, entries.getLength()).mapToObj(i -> Managed.of((Element) entries.item(i))).toList();
  }

  @Test
  void itManagesBoroughsArtifacts() {
    assertThat(managed).filteredOn(each -> each.group().equals("io.borough"))
        .allSatisfy(each -> assertThat(each.version()).isEqualTo(System.getProperty("borough.version")))
        .map(Managed::artifact).containsExactly("borough-vertx", "borough-verticles", "borough-tools",
            "borough-junit5", "borough-s3", "borough-cluster", "borough-workflows");
  }

  /** A parent would give an application Borough's JUnit, and vertx-dependencies an old Log4j. */
  @Test
  void itManagesOnlyTheLibrariesThatAnApplicationShares() {
    assertThat(bom.getElementsByTagName("parent").getLength()).isZero();
    assertThat(managed).map(Managed::artifact).doesNotContain("vertx-dependencies");
    assertThat(managed).filteredOn(each -> !List.of("io.borough", "io.vertx").contains(each.group()))
        .map(Managed::artifact).containsExactly("hazelcast", "netty-bom", "jackson-bom", "micrometer-bom", "slf4j-bom");
    assertThat(managed).allSatisfy(each -> assertThat(each.version()).matches("\\d[\\w.-]+"));
  }

  /** A module that the BOM lacks would get its version from whichever library asks for it first. */
  @Test
  void itHasEachModuleOfVertxThatANodeRunsOnAtItsTestedVersion() {
    List<String> jars = managed.stream().map(each -> each.artifact() + "-" + each.version() + ".jar").toList();

    assertThat(System.getProperty("java.class.path").split(File.pathSeparator))
        .extracting(path -> new File(path).getName())
        .filteredOn(jar -> jar.matches("(vertx|hazelcast)-.*") && !jar.startsWith("vertx-codegen-"))
        .isNotEmpty().isSubsetOf(jars);
  }
}
