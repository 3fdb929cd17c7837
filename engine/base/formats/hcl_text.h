#pragma once
// HCL's spelling of JSON values. The writer of variable files and the redactor share it, so that a
// secret is masked in the form in which it was written.

#include <string>
#include <string_view>

namespace runbook {

/// Returns JSON text, or the inside of a JSON string, as HCL: "${" and "%{" are escaped, since they
/// begin templates, and \b and \f, which HCL lacks, become \u escapes.
std::string hcl_from_json(std::string_view json);

}  // namespace runbook
