/* Aligned columns. */

#include "ctl/table.h"

#include <string.h>

#include "internal/utf8.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

void table_init(Table *table, size_t n_columns) {
        *table = (Table){.n_columns = n_columns, .widths = mr_new(size_t, n_columns)};
}

void table_add(Table *table, const char *cell) {
        size_t column = table->n_cells % table->n_columns, width = mr_utf8_width(cell ? cell : "");

        MR_GROW(table->cells, table->n_cells, table->allocated);
        table->cells[table->n_cells++] = mr_strdup(cell ? cell : "");
        if (width > table->widths[column])
                table->widths[column] = width;
}

void table_print(Table *table, FILE *out) {
        for (; (table->n_printed + 1) * table->n_columns <= table->n_cells; table->n_printed++) {
                char **row = table->cells + table->n_printed * table->n_columns;
                for (size_t i = 0; i < table->n_columns; i++) {
                        fputs(row[i], out);
                        if (i + 1 < table->n_columns)
                                fprintf(out, "%*s",
                                        (int) (table->widths[i] - mr_utf8_width(row[i]) + 3), "");
                }
                fputc('\n', out);
        }
}

void table_done(Table *table) {
        for (size_t i = 0; i < table->n_cells; i++)
                free(table->cells[i]);
        free(table->cells);
        free(table->widths);
        *table = (Table){};
}
