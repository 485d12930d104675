# Configuration of the OpenAPI Generator. It writes one file, from the template Schemas.mustache.
typeMappings: {DateTime: String, OffsetDateTime: String, BigDecimal: Double, number: Double}
files:
  Schemas.mustache: {templateType: SupportingFiles, folder: src/main/java/io/ashlar/api, destinationFilename: Schemas.java}
