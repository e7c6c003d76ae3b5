<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>borough-cluster</artifactId>
  <name>borough-cluster</name>
  <description>Shared data, fenced locks, singletons and a cluster manager for Vert.x, kept in partitions</description>

  <properties>
    <module.name>io.borough.cluster</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Vert.x's own tests of cluster managers, which are written for JUnit 4. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
      <version>${vertx.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.vintage</groupId>
      <artifactId>junit-vintage-engine</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
