# Configuration of the OpenAPI Generator. It writes one file from each of these templates.
typeMappings: {DateTime: String, OffsetDateTime: String, BigDecimal: Double, number: Double, file: 'byte[]'}
additionalProperties: {sortParamsByRequiredFlag: false}
modelNameMappings: {Import: Import}
files:
  Schemas.mustache: {templateType: SupportingFiles, folder: src/main/java/io/ashlar/api, destinationFilename: Schemas.java}
  Api.mustache: {templateType: SupportingFiles, folder: src/main/java/io/ashlar/api, destinationFilename: Api.java}
  Routes.mustache: {templateType: SupportingFiles, folder: src/main/java/io/ashlar/http/routes, destinationFilename: Routes.java}
