<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>peers</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>peers-borough</artifactId>
  <name>peers-borough</name>
  <description>Asks Borough as a CLIENT node</description>

  <!-- Borough's own class path, version for version. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-parent</artifactId>
        <version>${borough.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>peers-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-workflows</artifactId>
    </dependency>
    <!-- The runner starts the nodes with the borough command. -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>
</project>
