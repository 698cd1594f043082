<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander</artifactId>
    <version>0.11.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>highlander-fabric8-transport</artifactId>
  <packaging>pom</packaging>
  <name>Highlander :: libraries/fabric8-transport</name>
  <description>fabric8's default HTTP transport, for applications that have chosen none.</description>

  <!-- This module only moves Vert.x one level down in an application's dependency tree. Of two versions, Maven takes the nearer one.
       Without this level, parts of Vert.x's Netty 4.1 would replace parts of the Netty 4.2 that the Redis store's client needs. -->
  <dependencies>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-vertx</artifactId>
      <version>${fabric8.version}</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>
</project>
