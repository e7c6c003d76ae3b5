package io.borough.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.File;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/** Reads the BOM as it is installed. */
@UnitTest
class BomTest {
  /** Through a parent, an application that imports the BOM would get Borough's versions of Vert.x, JUnit and Netty. */
  @Test
  void theBomManagesBoroughsArtifactsAndNothingElse() throws Exception {
    Document bom = DocumentBuilderFactory.newInstance().newDocumentBuilder()
        .parse(new File("../bom/target/borough-bom.xml"));

    assertThat(texts(bom, "parent")).isEmpty();
    assertThat(texts(bom, "groupId")).containsOnly("io.borough");
    assertThat(texts(bom, "version")).containsOnly(System.getProperty("borough.version"), "${project.version}");
    assertThat(texts(bom, "artifactId"))
        .containsExactly("borough-bom", "borough-vertx", "borough-verticles", "borough-tools", "borough-junit5",
            "borough-s3", "borough-cluster", "borough-workflows");
  }

  private static List<String> texts(Document document, String tag) {
    NodeList elements = document.getElementsByTagName(tag);
    return IntStream.range(0, elements.getLength()).mapToObj(i -> elements.item(i).getTextContent()).toList();
  }
}
