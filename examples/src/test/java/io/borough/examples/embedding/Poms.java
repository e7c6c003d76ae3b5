package io.borough.examples.embedding;

import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;

/** Reads Maven's project files. */
final class Poms {
  static final Path ROOT = Path.of("..", "pom.xml");

  private Poms() {}

  /** Returns the text at an XPath, which is empty if the file has no such element. */
  static String text(Path pom, String path) throws Exception {
    return XPathFactory.newInstance().newXPath()
        .evaluate(path, DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile()));
  }
}
